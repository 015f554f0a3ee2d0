import type { CodecThreads } from '../../src/codecs/index.ts';
import { type JobName, runJob } from '../../src/codecs/jobs.ts';

/** Codec threads whose jobs finish when the test calls them. */
export class HeldThreads {
  readonly jobs: (() => void)[] = [];
  readonly names: JobName[] = [];
  isHolding = true;

  readonly run: CodecThreads['run'] = async (_owner, name, bytes, terms) => {
    this.names.push(name);
    if (this.isHolding) await new Promise<void>((resolve) => this.jobs.push(resolve));
    return runJob({ name, bytes, terms }) as never;
  };
}
