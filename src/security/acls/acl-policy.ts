import type { LiveConfig } from '../../config/index.ts';

/** Settings of Kafka's StandardAuthorizer. */
export interface AclPolicy {
  /** May do everything; as in `User:admin`. */
  readonly superUsers: ReadonlySet<string>;
  /** Whether resources without any ACL are open for everyone. */
  readonly allowIfNoAcl: boolean;
}

/** Undefined without an authorizer: then everyone may do everything. */
export function aclPolicy(config: LiveConfig): AclPolicy | undefined {
  if (config.string('authorizer.class.name') === '') return undefined;
  const users = config.string('super.users').split(';');
  return {
    superUsers: new Set(users.map((user) => user.trim()).filter((user) => user !== '')),
    allowIfNoAcl: config.boolean('allow.everyone.if.no.acl.found'),
  };
}
