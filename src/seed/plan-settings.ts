import { changeSettings, describeSettings, type KafkaClient, type Resource } from '../client/index.ts';
import { describedValue, isSecretSetting } from '../config/index.ts';
import type { SeedSetting } from './seed.ts';
import { at, type Step } from './step.ts';

/** One step for each setting of a resource. A value that the resource has anyway, as it is shown by `shownBy`, is not set. */
export async function planSettings(
  client: KafkaClient,
  kind: Step['kind'],
  resource: Resource,
  settings: readonly SeedSetting[],
  shownBy = resource,
): Promise<Step[]> {
  if (settings.length === 0) return [];
  const [present] = await at(settings[0]!.place, () => describeSettings(client, [shownBy]));
  const values = new Map(present!.map(({ name, value }) => [name, value]));
  const changed = settings.filter(
    ({ name, value }) =>
      values.get(name) !== value && values.get(name) !== describedValue(resource.resourceType, name, value),
  );
  const change = (some: readonly SeedSetting[], validateOnly: boolean): Promise<void> => {
    const pairs = some.map(({ name, value }) => [name, value] as const);
    return changeSettings(client, resource, pairs, [], validateOnly);
  };
  if (changed.length > 0)
    await change(changed, true).catch((error: Error) => {
      const { place } = changed.find(({ name }) => error.message.includes(name)) ?? changed[0]!;
      return at(place, () => Promise.reject(error));
    });
  // Settings can depend on each other, so that one request makes all changes.
  let changing: Promise<void> | undefined;
  const run = (): Promise<void> => {
    changing ??= change(changed, false);
    return changing;
  };
  const update = { resource, values: new Map(changed.map(({ name, value }) => [name, value])) };
  return settings.map((setting): Step => {
    const { name, value, place } = setting;
    const step = { kind, name: resource.resourceName || 'cluster', place };
    if (!changed.includes(setting)) return { ...step, action: 'none', detail: `${name}=${value}` };
    const detail = isSecretSetting(name) ? name : `${name}: ${values.get(name) ?? '(none)'} -> ${value}`;
    return { ...step, action: 'change', detail, update, run };
  });
}
