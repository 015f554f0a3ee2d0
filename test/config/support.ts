import assert from 'node:assert/strict';
import { ConfigError, parseServerOptions, type ServerOptions } from '../../src/config/index.ts';

type Files = Readonly<Record<string, string | Uint8Array>>;

export function noFile(path: string): string {
  throw Object.assign(new Error(`no file ${path} in this test`), { code: 'ENOENT' });
}

/** Returns the options that result from a command line, environment variables and files. */
export function options(
  line: string | readonly string[],
  environment: Record<string, string> = {},
  files: Files = {},
  hostName?: string,
): ServerOptions {
  const args = typeof line === 'string' ? line.split(' ').filter((word) => word !== '') : line;
  const parsed = parseServerOptions(args, environment, (path) => files[path] ?? noFile(path), hostName);
  assert.equal(parsed.kind, 'run');
  return (parsed as { options: ServerOptions }).options;
}

/** Returns the error message with which this configuration is rejected. */
export function refusal(line: string, environment: Record<string, string> = {}, files: Files = {}): string {
  try {
    options(line, environment, files);
  } catch (error) {
    assert.ok(error instanceof ConfigError, String(error));
    assert.ok(!error.message.includes('\n'), 'one line');
    return error.message;
  }
  return assert.fail('nothing was refused');
}
