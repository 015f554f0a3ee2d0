import { ConfigError, type LiveConfig } from '../../config/index.ts';
import { respelled } from './earlier-spelling.ts';

/** Settings of Kafka's StandardAuthorizer. */
export interface AclPolicy {
  /** Principals that may do everything, such as `User:admin`. */
  readonly superUsers: ReadonlySet<string>;
  /** Whether resources without any ACL are open for everyone. */
  readonly allowIfNoAcl: boolean;
}

/** Undefined without an authorizer: then everyone may do everything. Throws ConfigError. */
export function aclPolicy(config: LiveConfig): AclPolicy | undefined {
  if (config.string('authorizer.class.name') === '') return undefined;
  const superUsers = superUsersOf(config.string('super.users'));
  for (const user of superUsers) {
    const [current] = respelled(user);
    if (current !== undefined && !superUsers.has(current))
      throw new ConfigError(
        `super.users has ${user}, as release 0.2 spelled a certificate's subject: write ${current}.`,
      );
  }
  return {
    superUsers,
    allowIfNoAcl: config.boolean('allow.everyone.if.no.acl.found'),
  };
}

/** Reads the value of `super.users`. */
export function superUsersOf(text: string): ReadonlySet<string> {
  const users = text.split(';').map((user) => user.trim());
  return new Set(users.filter((user) => user !== ''));
}
