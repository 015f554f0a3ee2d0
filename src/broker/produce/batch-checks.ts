import type { RequestContext } from '../../api/index.ts';
import type { BatchCheck } from '../../codecs/index.ts';
import { batchHeader, Compression } from '../../protocol/index.ts';
import { checkTerms, type Partition, type RecordsVerdict } from '../../replication/index.ts';
import type { BrokerServices } from '../types.ts';

type Verdict = RecordsVerdict | undefined;

/** What recompression may add to a request whose batches wait for room, schemas or a coordinator. No budget counts it. */
const GROWN_BYTES_MAX = 8 << 20;

/**
 * The checks of one Produce request that may need another thread: of compressed records, and of schemas. They only
 * establish facts about a batch. The partition decides afterwards, by the leadership, settings and producers of that time.
 */
export class BatchChecks {
  readonly #services: BrokerServices;
  readonly #context: RequestContext;
  /** The last batch of each partition that has had to wait. */
  #waiting: Map<Partition, Promise<unknown>> | undefined;
  #grownBytes = 0;

  constructor(services: BrokerServices, context: RequestContext) {
    this.#services = services;
    this.#context = context;
  }

  /** Resolves when all batches so far were passed on; undefined if none has had to wait. */
  get done(): Promise<unknown> | undefined {
    return this.#waiting && Promise.allSettled(this.#waiting.values());
  }

  /** A promise if the batch, or an earlier one of its partition, needs another thread: pass it to `passLater`. */
  check(partition: Partition, batch: Buffer): Verdict | Promise<Verdict> {
    const earlier = this.#waiting?.get(partition);
    return earlier === undefined ? this.#check(partition, batch) : this.#checkAfter(earlier, partition, batch);
  }

  /** Calls `write` when the verdict is there, and the log has room. */
  passLater(partition: Partition, verdict: Promise<Verdict>, write: (verdict: Verdict) => void): Promise<void> {
    const { partitions } = this.#services;
    const written = verdict.then(async (found) => {
      // The room that the request had at its beginning may have gone to others.
      for (let room = partitions.waitForRoom(); room !== undefined; room = partitions.waitForRoom()) await room;
      write(found);
    });
    this.#waiting ??= new Map();
    this.#waiting.set(partition, written);
    return written;
  }

  async #checkAfter(earlier: Promise<unknown>, partition: Partition, batch: Buffer): Promise<Verdict> {
    await earlier;
    return await this.#check(partition, batch);
  }

  #check(partition: Partition, batch: Buffer): Verdict | Promise<Verdict> {
    const check = this.#checkRecords(partition, batch);
    if (!(check instanceof Promise)) return this.#checkSchemas(partition, batch, check && this.#limited(batch, check));
    return this.#checkSchemasAfter(check, partition, batch);
  }

  async #checkSchemasAfter(check: Promise<BatchCheck>, partition: Partition, batch: Buffer): Promise<Verdict> {
    return await this.#checkSchemas(partition, batch, this.#limited(batch, await check));
  }

  /** Drops recompressed bytes beyond the limit. The partition makes them again when it appends the batch. */
  #limited(batch: Buffer, check: BatchCheck): BatchCheck {
    if ('fault' in check || check.bytes === undefined) return check;
    const { bytes, ...facts } = check;
    this.#grownBytes += bytes.length - batch.length;
    return this.#grownBytes > GROWN_BYTES_MAX ? facts : check;
  }

  /** Undefined if the batch needs no codec, or the partition will refuse it before it looks at the records. */
  #checkRecords(partition: Partition, batch: Buffer): BatchCheck | Promise<BatchCheck> | undefined {
    const { settings } = partition;
    if (batch.length < batchHeader.HEADER_BYTES || batch.length > settings.maxMessageBytes) return undefined;
    const terms = checkTerms(batch, settings);
    if (terms.recompression === undefined && batchHeader.compression(batch, 0) === Compression.None) return undefined;
    if (batchHeader.sizeBytes(batch, 0) !== batch.length || !partition.leadership.isLeader) return undefined;
    return this.#services.codecs.check(this.#context.connection ?? this, batch, terms);
  }

  #checkSchemas(partition: Partition, batch: Buffer, check: BatchCheck | undefined): Verdict | Promise<Verdict> {
    const { schemaRules } = partition.settings;
    // A follower refuses the batch anyway. Without a listener it has dead letters, which a refusal would lose.
    const isExempt = schemaRules === undefined || this.#context.listener === '' || !partition.leadership.isLeader;
    if (isExempt || (check !== undefined && 'fault' in check)) return check && { check };
    return withCheck(this.#services.schemas.check(partition, schemaRules, batch), check);
  }
}

function withCheck(verdict: Verdict | Promise<Verdict>, check: BatchCheck | undefined): Verdict | Promise<Verdict> {
  return verdict instanceof Promise ? verdict.then((found) => ({ ...found, check })) : { ...verdict, check };
}
