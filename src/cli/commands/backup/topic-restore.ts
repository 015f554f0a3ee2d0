import type { RestorePoint } from '../../../cluster/index.ts';
import { moment } from '../../arguments.ts';
import { type ClusterOptions, withCluster } from '../../connection/cluster-session.ts';
import { UsageError } from '../../failure.ts';
import { followRestore, printTopicReport } from './restore-report.ts';

export interface TopicRestoreOptions extends ClusterOptions {
  readonly as: string;
  readonly to?: string;
}

/** `chronik topic restore TOPIC --as NAME [--to POINT]` */
export async function restoreTopic(topic: string, options: TopicRestoreOptions): Promise<void> {
  const to = options.to === undefined ? 'end' : pointOf(options.to);
  await withCluster(options, (client) =>
    followRestore(
      (signal) => client.restoreTopic({ topic, as: options.as, to }, signal),
      'interrupted: what was copied is deleted again',
      (report) => printTopicReport(options.output, report),
    ),
  );
}

function pointOf(text: string): RestorePoint {
  if (/^[1-9]\d{0,10}$/.test(text)) return { offset: Number(text) };
  const timestampMs = moment(text, Date.now());
  if (timestampMs === undefined) {
    throw new UsageError(
      `--to "${text}" must be an ISO date, milliseconds since 1970, an age such as 2h, or an offset`,
    );
  }
  return { timestampMs };
}
