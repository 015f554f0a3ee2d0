import { changeSettings, type KafkaClient, type Resource } from '../../client/index.ts';
import { confirmOnTerminal } from '../output/confirm.ts';
import { note } from '../output/output.ts';

export interface ChangeOptions {
  readonly dryRun?: boolean;
  readonly yes?: boolean;
}

/** Says what a change of settings means for stored records, and asks before one that deletes some. Changes nothing. */
export async function announceSettings(
  client: KafkaClient,
  resource: Resource,
  set: readonly (readonly [string, string])[],
  remove: readonly string[],
  options: ChangeOptions,
): Promise<void> {
  const { settingsImpact } = await import('../../diagnosis/index.ts');
  const changes = new Map<string, string | null>([...set, ...remove.map((name) => [name, null] as const)]);
  const { effects, warnings, losesRecords } = await settingsImpact(client, resource, changes);
  if (effects.length + warnings.length === 0) return;
  await changeSettings(client, resource, set, remove, true);
  for (const sentence of [...effects, ...warnings]) note(sentence);
  if (losesRecords && options.dryRun !== true) await confirmOnTerminal('change the settings?', options);
}
