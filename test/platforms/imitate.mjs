// Loaded with --import into processes on Linux: makes Node behave as it does on the system that IMITATED names, as far as the server
// depends on that. Writes each flag O_DSYNC and each fdatasync to the file IMITATED_CALLS.
import fs from 'node:fs';
import { registerHooks, syncBuiltinESMExports } from 'node:module';

const { IMITATED: platform, IMITATED_CALLS: calls } = process.env;
const { O_DSYNC } = fs.constants;
const { open, fdatasync, fsync, existsSync } = fs;
const { rename } = fs.promises;
const refusal = (call, path) =>
  Object.assign(new Error(`EPERM: operation not permitted, ${call} '${path}'`), { code: 'EPERM' });

// Native packages choose their file by the platform, so only the server's own code is told another.
Object.defineProperty(process, 'platform', {
  get: () => (/node_modules|\(node:|at node:/.test(new Error().stack.split('\n')[2]) ? 'linux' : platform),
});
const constants = { ...fs.constants, O_DIRECT: undefined, ...(platform === 'win32' ? { O_DSYNC: undefined } : {}) };
const ownFs = `data:text/javascript,export * from 'node:fs'; export { default } from 'node:fs'; export const constants = ${JSON.stringify(constants)};`;
registerHooks({
  resolve: (specifier, context, next) =>
    specifier === 'node:fs' && context.conditions.includes('import') && /\/(src|bundle)\//.test(context.parentURL)
      ? { url: ownFs, shortCircuit: true }
      : next(specifier, context),
});
fs.existsSync = (path) => !/^\/proc\//.test(path) && !(platform === 'win32' && path === '/bin/sh') && existsSync(path);
fs.open = (path, flags, ...rest) => {
  if ((flags & O_DSYNC) === O_DSYNC) fs.appendFileSync(calls, 'O_DSYNC\n');
  open(path, flags, ...rest);
};
fs.fdatasync = (descriptor, done) => {
  fs.appendFileSync(calls, `fdatasync ${fs.readlinkSync(`/proc/self/fd/${descriptor}`)}\n`);
  fdatasync(descriptor, done);
};

if (platform === 'win32') {
  process.execve = undefined;
  fs.promises.rename = async (from, to) => {
    const opened = fs.readdirSync('/proc/self/fd').map((each) => {
      try {
        return fs.readlinkSync(`/proc/self/fd/${each}`);
      } catch {
        return '';
      }
    });
    if (opened.some((path) => path === to || path.startsWith(`${from}/`))) throw refusal('rename', from);
    return rename(from, to);
  };
  fs.fsync = (descriptor, done) =>
    fs.fstatSync(descriptor).isDirectory() ? done(refusal('fsync', descriptor)) : fsync(descriptor, done);
}
syncBuiltinESMExports();
