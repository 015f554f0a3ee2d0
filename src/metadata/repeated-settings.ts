import {
  describeBroker,
  describedValue,
  describeGroup,
  describeTopic,
  invalidGroupConfigs,
  invalidTopicConfig,
  isSettingOfCluster,
  type LiveConfig,
  ResourceType,
} from '../config/index.ts';
import { LINK_SOURCE } from './link-names.ts';

/** Topic settings that say where the records come from. They take effect by being present, and clients cannot alter them. */
export const SOURCE_SETTINGS: readonly string[] = [LINK_SOURCE, 'remote.source'];

interface Resource {
  readonly resourceType: number;
  /** Its own settings; none for a new topic. */
  readonly present: ReadonlyMap<string, string>;
  readonly config: LiveConfig;
}

/**
 * Tools send back all that DescribeConfigs has returned. Returns `wanted` with each setting as it is at present, if its
 * value only repeats the description and cannot be stored. Other repeated values become the resource's own, as in Kafka.
 */
export function withoutRepeats<Value extends string | null>(
  wanted: ReadonlyMap<string, Value>,
  resource: Resource,
): ReadonlyMap<string, Value | string> {
  const result = new Map<string, Value | string>(wanted);
  for (const { name, value } of describe(resource, [...wanted.keys()])) {
    const given = wanted.get(name) ?? null;
    if (given === null || describedValue(resource.resourceType, name, given) !== value) continue;
    if (canStore(resource, name, given)) continue;
    const own = resource.present.get(name);
    if (own === undefined) result.delete(name);
    else result.set(name, own);
  }
  return result;
}

function describe({ resourceType, present, config }: Resource, names: readonly string[]) {
  if (resourceType === ResourceType.Topic) return describeTopic(config, present, names);
  if (resourceType === ResourceType.Group) return describeGroup(config, present, names);
  return resourceType === ResourceType.Broker ? describeBroker(config, names) : [];
}

/** An inherited value can be invalid, because some broker settings allow more than those of topics and groups. */
function canStore({ resourceType, present, config }: Resource, name: string, value: string): boolean {
  if (resourceType === ResourceType.Group) return invalidGroupConfigs(new Map([[name, value]]), config) === undefined;
  if (resourceType !== ResourceType.Topic) return true;
  const isCopied = present.has(LINK_SOURCE) && !isSettingOfCluster(name);
  return !isCopied && !SOURCE_SETTINGS.includes(name) && invalidTopicConfig(name, value) === undefined;
}
