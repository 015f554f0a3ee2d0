import { changeSettings } from '../../../client/index.ts';
import { settingsImpact } from '../../../diagnosis/index.ts';
import type { WebServices } from '../../api/index.ts';
import { chronikCommand, type Preview, period, sized } from '../preview.ts';
import { listSettings, type ShownSetting } from './list-settings.ts';
import { commandName, type ResourceQuery, spokenName, toResource } from './resources.ts';

/** New values by name; null restores the inherited value. */
export type SettingChanges = Readonly<Record<string, string | null>>;

/** Lets the broker check the values, and says what they would change. */
export async function previewSettings(
  services: WebServices,
  query: ResourceQuery,
  changes: SettingChanges,
): Promise<Preview> {
  const known = new Map((await listSettings(services.kafka, query)).map((setting) => [setting.name, setting]));
  // Unknown settings are kept, so that the broker can report them.
  const effective = Object.entries(changes).filter(([name, value]) => {
    const setting = known.get(name);
    return setting === undefined || (value === null ? setting.isSet : !setting.isSet || setting.value !== value);
  });
  if (effective.length === 0) return { effects: [] };
  await apply(services, query, Object.fromEntries(effective), true);
  const sentences = effective.map(([name, value]) => sentenceOf(known.get(name), name, value, query));
  const impact = await settingsImpact(services.kafka, toResource(query), new Map(effective));
  const idle = effective.filter(([name]) => known.get(name)?.works === false).map(([name]) => name);
  const words = effective.map(([name, value]) => `${name}=${value ?? ''}`);
  return {
    effects: [...sentences, ...impact.effects],
    warnings: [
      ...impact.warnings,
      ...idle.map((name) => `${name} has no effect here: it is only accepted.`),
      ...(query.type === 'logger' ? ['A change of log levels lasts until the node stops.'] : []),
    ],
    command: chronikCommand(services.node.facts, 'config', 'set', commandName(query), ...words),
    ...(impact.losesRecords ? { confirm: query.type === 'topic' ? query.name : effective[0]![0] } : {}),
  };
}

export function applySettings(services: WebServices, query: ResourceQuery, changes: SettingChanges): Promise<void> {
  return apply(services, query, changes, false);
}

function apply({ kafka }: WebServices, query: ResourceQuery, changes: SettingChanges, validateOnly: boolean) {
  const set = Object.entries(changes).filter((each): each is [string, string] => each[1] !== null);
  const remove = Object.entries(changes).flatMap(([name, value]) => (value === null ? [name] : []));
  return changeSettings(kafka, toResource(query), set, remove, validateOnly);
}

function sentenceOf(setting: ShownSetting | undefined, name: string, value: string | null, query: ResourceQuery) {
  const before = setting?.value ?? null;
  const was = before === null || before === '' ? '' : ` It is ${spoken(name, before)} now.`;
  if (value !== null) return `${name} of ${spokenName(query)} becomes ${spoken(name, value)}.${was}`;
  const inherited = setting?.inherited ?? null;
  return `${name} of ${spokenName(query)} is no longer set here${inherited === null || inherited === '' ? '' : ` and becomes ${spoken(name, inherited)}`}.${was}`;
}

/** Adds a readable form: `604800000` becomes "604800000 (7 d)" for a setting in milliseconds. */
function spoken(name: string, value: string): string {
  const number = Number(value);
  if (value === '') return 'empty';
  if (value === '-1' && /\.(ms|bytes)$/.test(name)) return '-1 (no limit)';
  if (!Number.isSafeInteger(number) || number < 1_000) return value;
  if (name.endsWith('.ms')) return `${value} (${period(number)})`;
  return name.endsWith('.bytes') ? `${value} (${sized(number)})` : value;
}
