// In syntax that an old Node reads too, and no module of ES, which would take longer to load.
const { existsSync, readFileSync } = require('node:fs');
const { join } = require('node:path');

/** Runs `command` of launch.mjs. `script` is the shell script beside it, which does the same with settings that Node must be started with. */
module.exports = (command, script) => {
  const isOld = Number(process.versions.node.split('.')[0]) < 26;
  const hasShell = process.platform !== 'win32' && existsSync('/bin/sh');
  const args = [join(__dirname, script), ...process.argv.slice(2)];
  // Hides the warnings that the shell script disables with Node's flags.
  const [print] = process.listeners('warning');
  process.removeAllListeners('warning').on('warning', (warning) => {
    if (warning.name !== 'ExperimentalWarning') print?.(warning);
  });
  if (hasShell && isOld && existsSync(join(__dirname, '../node_modules/node/bin/node'))) return runChild(args);
  // Only the server needs the settings, and a parent's channel would be lost.
  if (hasShell && !isOld && command === 'main' && !process.connected && !process.versions.bun) {
    // Yarn keeps the script in a zip file, which only Node can read.
    const shell = ['sh', '-c', readFileSync(args[0], 'utf8'), ...args];
    return process.execve('/bin/sh', shell, { ...process.env, CHRONIK_ENV_NODE: process.execPath });
  }
  process.argv.splice(2, 0, command);
  import('./launch.mjs');
};

/** A linked checkout brings a newer Node along, and this one cannot replace its own process. */
function runChild(args) {
  const child = require('node:child_process').spawn('/bin/sh', args, { stdio: 'inherit' });
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => child.kill(signal));
  child.on('exit', (code) => process.exit(code ?? 1));
}
