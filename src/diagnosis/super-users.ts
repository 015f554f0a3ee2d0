import { listed } from '../base/index.ts';
import { type KafkaClient, listUsers, readAclPolicy } from '../client/index.ts';

/** A warning if `user` is the last super user with a password. Undefined also if the caller may not read `super.users`. */
export async function lastSuperUserWarning(client: KafkaClient, user: string): Promise<string | undefined> {
  const [policy, users] = await Promise.all([readAclPolicy(client), listUsers(client)]);
  const superUsers = [...(policy?.superUsers ?? [])];
  const others = superUsers.filter((principal) => principal !== `User:${user}`);
  if (others.length === superUsers.length || users.some(({ name }) => others.includes(`User:${name}`)))
    return undefined;
  if (others.length === 0)
    return `${user} is the only super user. Without it, nobody may be able to manage users and ACLs.`;
  return `${user} is the only super user with a SCRAM password. Make sure that you can log in as ${listed(others)}.`;
}
