import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Chronik } from '../../../src/server/index.ts';
import { freePort } from '../../../test/support/free-port.ts';
import { repositoryRoot } from '../../../test/support/system/paths.ts';

/** Settings for users whose password is their name. `admin` and the first listener, which has no logins, may do everything. */
export async function withLogins(users: readonly string[]): Promise<Record<string, string>> {
  const passwords = users.map((user) => `user_${user}="${user}"`).join(' ');
  return {
    listeners: `PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:${await freePort()}`,
    'sasl.enabled.mechanisms': 'PLAIN',
    'sasl.jaas.config': `org.apache.kafka.common.security.plain.PlainLoginModule required ${passwords};`,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:admin;User:ANONYMOUS',
  };
}

/** Runs `chronik WORDS` on the first listener. */
export async function command({ bootstrapServers }: Chronik, words: string, input = ''): Promise<void> {
  const running = promisify(execFile)(join(repositoryRoot, 'bin/chronik'), [
    '-b',
    bootstrapServers,
    ...words.split(' '),
  ]);
  running.child.stdin!.end(input);
  await running;
}
