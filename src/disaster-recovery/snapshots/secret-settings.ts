// Whoever reads the object store must not learn a listener's key or password. A snapshot has only their names.
import { isSecretSetting, ResourceType } from '../../config/index.ts';
import { type MetadataEvent, type MetadataState, PrivateResource } from '../../metadata/index.ts';
import { type Finding, finding } from '../../recovery-points/index.ts';

/** `listener.name.NAME.`: the settings of a listener's key and trust store work only together. */
const LISTENER = /^listener\.name\.[^.]+\./;

/** Replaces the secret settings of brokers, and the other settings of their listeners, by a list of their names. */
export function* withoutSecrets(events: Iterable<MetadataEvent>): Iterable<MetadataEvent> {
  for (const event of events) {
    // No restore needs sessions, and they have hashes of the passwords in JAAS settings.
    if (event.kind === 'configs-changed' && event.resourceType === PrivateResource.ConsoleSession) continue;
    if (event.kind !== 'configs-changed' || event.resourceType !== ResourceType.Broker) {
      yield event;
      continue;
    }
    const groupOf = (name: string): string => LISTENER.exec(name)?.[0] ?? name;
    const entries = Object.entries(event.changes);
    const secrets = new Set(entries.flatMap(([name, value]) => (value && isSecretSetting(name) ? groupOf(name) : [])));
    const { kept = [], omitted = [] } = Object.groupBy(entries, ([name]) =>
      secrets.has(groupOf(name)) ? 'omitted' : 'kept',
    );
    yield { ...event, changes: Object.fromEntries(kept) };
    if (omitted.length === 0) continue;
    const changes = Object.fromEntries(omitted.map(([name]) => [name, '']));
    yield { ...event, resourceType: PrivateResource.Restore, resourceName: OMITTED + event.resourceName, changes };
  }
}

/** Begins the name of a resource, before the node id. No release restores resources of this type. */
const OMITTED = 'omitted-settings:';

/** Tells which settings a restore cannot bring back. */
export function omittedSettingNotes(lost: MetadataState | undefined): Finding[] {
  const resources = lost?.configuredResources(PrivateResource.Restore).filter((name) => name.startsWith(OMITTED)) ?? [];
  return resources.map((resource) => {
    const names = [...lost!.dynamicConfigs(PrivateResource.Restore, resource).keys()].sort();
    const nodeId = resource.slice(OMITTED.length);
    return finding(
      'note',
      `The store has no secret settings. Set these again for ${nodeId === '' ? 'all nodes' : `node ${nodeId}`} with "chronik config set", unless its files have them: ${names.join(', ')}.`,
    );
  });
}
