import { BackupError, BackupPoints, planPrune, prune } from '../../../backup/index.ts';
import { bytesText, counted, listed } from '../../../base/index.ts';
import type { ObjectStore } from '../../../object-store/index.ts';
import type { Finding } from '../../../recovery-points/index.ts';
import { CommandError } from '../../failure.ts';
import { printRecords, report } from '../../output/output.ts';
import { confirm } from '../link/link-options.ts';
import { alone, conclude, type StoreOptions, withBackup } from './backup-session.ts';

interface PruneOptions extends StoreOptions {
  readonly from: string;
  readonly keep: number;
  readonly keepDeleted?: boolean;
  readonly parallel: number;
  readonly dryRun?: boolean;
  readonly yes?: boolean;
}

export function listPoints(options: StoreOptions & { readonly from: string }): Promise<void> {
  return withBackup(options.from, options, 'read', async (store, signal) => {
    const points = new BackupPoints(store);
    const findings: Finding[] = [];
    const rows = [];
    for (const id of await points.ids()) {
      signal.throwIfAborted();
      const point = await points.read(id);
      if (point instanceof BackupError) findings.push({ severity: 'damage', text: point.message });
      else
        rows.push({
          id,
          time: new Date(point.timeMs).toISOString(),
          topics: point.topics.size,
          cluster: point.clusterId,
        });
    }
    printRecords(options.output, rows, ['id', 'time', 'topics', 'cluster']);
    conclude(findings);
    if (rows.length === 0)
      throw new CommandError(
        `${store.description} has no recovery points: check --from, or run "chronik backup" there.`,
      );
  });
}

export function prunePoints(options: PruneOptions): Promise<void> {
  const { from, dryRun = false } = options;
  return withBackup(from, options, 'write', async (store, signal) => {
    const run = async (target: ObjectStore): Promise<void> => {
      const plan = await planPrune(target, { ...options, signal });
      const { points, topics, bytes, findings } = plan;
      conclude(findings);
      const including = topics.length === 0 ? '' : `, including the deleted ${listed(topics)}`;
      const what = `${counted(points.length, 'recovery point')} and ${bytesText(bytes)}${including}`;
      if (!dryRun) {
        await confirm(`Delete ${what} in ${store.description}?`, options);
        await prune(plan, signal);
      }
      report(options.output, { points, topics, bytes, dryRun }, `${dryRun ? 'would delete' : 'deleted'} ${what}`);
    };
    // A lock would create the folder of a mistyped location.
    const changesNothing = dryRun || (await new BackupPoints(store).ids()).length === 0;
    await (changesNothing ? run(store) : alone(store, signal, run));
  });
}
