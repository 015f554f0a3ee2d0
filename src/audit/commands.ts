import type { AuditActor, AuditChange } from '../api/index.ts';
import type { MetadataView, PartitionOutcome, TopicPartition } from '../metadata/index.ts';
import type { AuditLog } from './audit-log.ts';
import { describeMoves } from './moves.ts';
import { withoutSecret } from './settings.ts';

/** Methods that change nothing. All others are recorded, so that a new one cannot be forgotten. */
const READING = /^(Status|AddNode|Plan|Check|Describe|List)/;

/** Passes on the replies to a cluster command, and records the command once the cluster has accepted it. */
export type CommandAudit = <Reply>(
  method: string,
  request: unknown,
  actor: AuditActor,
  replies: AsyncIterable<Reply>,
) => AsyncIterable<Reply>;

type Fields = Readonly<Record<string, unknown>>;
type Move = TopicPartition & { readonly replicas: readonly number[]; readonly cancel: boolean };

export function auditCommands(audit: AuditLog, metadata: MetadataView): CommandAudit {
  return async function* <Reply>(
    method: string,
    request: unknown,
    actor: AuditActor,
    replies: AsyncIterable<Reply>,
  ): AsyncGenerator<Reply> {
    const fields = request as Fields;
    if (READING.test(method) || fields['dryRun'] === true) {
      yield* replies;
      return;
    }
    const describe = describer(metadata, method, fields);
    let isRecorded = false;
    const record = (reply: unknown): Promise<void> => {
      isRecorded = true;
      for (const change of describe(reply)) audit.record(change, actor);
      return audit.stored();
    };
    for await (const reply of replies) {
      if (!isRecorded) await record(reply);
      yield reply;
    }
    if (!isRecorded) await record(undefined);
  };
}

function describer(metadata: MetadataView, method: string, fields: Fields): (reply: unknown) => AuditChange[] {
  if (method === 'Reassign') {
    const moves = (fields['moves'] as readonly Move[]).map(({ cancel, replicas, ...partition }) => {
      return { ...partition, replicas: cancel ? null : replicas };
    });
    const describe = describeMoves(metadata, moves);
    return (reply) => describe((reply as { readonly outcomes: readonly PartitionOutcome[] }).outcomes);
  }
  const { topic, timeoutMs: _, dryRun: __, ...rest } = fields;
  const values = Object.entries(rest)
    .filter(([, value]) => value !== '')
    .map(([name, value]) => {
      return withoutSecret({ name, before: null, after: typeof value === 'string' ? value : JSON.stringify(value) });
    });
  const action = method.replaceAll(/(?<=.)[A-Z]/g, '-$&').toLowerCase();
  if (typeof topic === 'string') return () => [{ kind: 'topic', name: topic, action, values }];
  return () => [{ kind: 'node', name: String(fields['nodeId'] ?? '(all)'), action, values }];
}
