import { offlineAuditEvent } from '../../audit/index.ts';
import {
  diskNodeStateStore,
  planRecovery,
  type RecoveryPlan,
  type SurvivingFolder,
  SurvivorRecovery,
} from '../../cluster/index.ts';
import { ServerConfig } from '../../config/index.ts';
import type { Disk } from '../../log/index.ts';
import type { MetadataEvent } from '../../metadata/index.ts';
import { type LogDependencies, openLogs } from '../node/storage.ts';
import { orStartError } from '../start-error.ts';
import { type LogEndings, planEndings } from './log-endings.ts';

/** The settings of topics are not applied here, so nothing may expire or be compacted. */
const KEEP_EVERYTHING = new Map([
  ['log.retention.ms', '-1'],
  ['log.retention.bytes', '-1'],
  ['log.cleaner.enable', 'false'],
  ['log.retention.check.interval.ms', '86400000'],
]);

export interface RecoverOptions
  extends Pick<LogDependencies, 'clock' | 'random' | 'logger' | 'buffers' | 'onFatal' | 'defer'> {
  readonly folders: readonly { readonly disk: Disk; readonly isLoop: boolean }[];
  /** The node's static settings. */
  readonly settings: ReadonlyMap<string, string>;
  /** Returns whether to carry out the plan. */
  readonly approve: (plan: RecoveryPlan, endings: LogEndings) => Promise<boolean> | boolean;
}

/** Opens the folders of stopped nodes, plans their recovery and, if approved, carries it out. Throws StartError. */
export async function recoverFolders({ folders, settings, approve, ...effects }: RecoverOptions): Promise<void> {
  const config = new ServerConfig(new Map([...settings, ...KEEP_EVERYTHING]));
  const logSettings = config.topicSettings(new Map());
  const opened: SurvivingFolder[] = [];
  try {
    for (const { disk, isLoop } of folders) {
      const logs = await openLogs(disk, config, { ...effects, openRemote: undefined });
      opened.push({ path: disk.description, isLoop, store: diskNodeStateStore(disk), logs });
    }
    const plan = await orStartError(planRecovery(opened, logSettings));
    const endings = await orStartError(planEndings(plan, effects.clock.wallMs()));
    if (!(await approve(plan, endings))) return;
    const audit = auditEventOf(plan, effects.clock.wallMs());
    await orStartError(new SurvivorRecovery(plan, logSettings, effects.clock).run(endings, audit));
  } finally {
    for (const { logs } of opened) await logs.close();
  }
}

function auditEventOf({ state, controller, lostMembers }: RecoveryPlan, nowMs: number): MetadataEvent {
  const before = [...state.members.values()]
    .filter(({ owner }) => owner === undefined)
    .sort((a, b) => a.nodeId - b.nodeId);
  const after = before.filter((member) => !lostMembers.includes(member));
  const ids = (members: typeof before): string => members.map(({ nodeId }) => nodeId).join(',');
  const values = [{ name: 'nodes', before: ids(before), after: ids(after) }];
  return offlineAuditEvent({ kind: 'node', name: '(all)', action: 'recover', values }, controller.record.nodeId, nowMs);
}
