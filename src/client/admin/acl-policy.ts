import { ErrorCode } from '../../protocol/index.ts';
import { type AclPolicy, superUsersOf } from '../../security/index.ts';
import { KafkaError } from '../errors.ts';
import type { KafkaClient } from '../kafka-client.ts';
import { describeSettings, ResourceType } from './resource-settings.ts';

const SUPER_USERS = 'super.users';
const ALLOW_EVERYONE = 'allow.everyone.if.no.acl.found';

/** What is allowed besides the ACLs. Undefined without DescribeConfigs on the cluster, or if the broker hides it. */
export async function readAclPolicy(client: KafkaClient): Promise<AclPolicy | undefined> {
  const { brokers } = await client.metadata([]);
  const resource = { resourceType: ResourceType.Broker, resourceName: String(brokers[0]?.nodeId) };
  const [settings = []] = await describeSettings(client, [resource], [SUPER_USERS, ALLOW_EVERYONE]).catch(
    (error: unknown) => {
      if (error instanceof KafkaError && error.is(ErrorCode.CLUSTER_AUTHORIZATION_FAILED)) return [];
      throw error;
    },
  );
  const value = (wanted: string) => settings.find(({ name }) => name === wanted)?.value ?? undefined;
  if (value(ALLOW_EVERYONE) === undefined) return undefined;
  return { superUsers: superUsersOf(value(SUPER_USERS) ?? ''), allowIfNoAcl: value(ALLOW_EVERYONE) === 'true' };
}
