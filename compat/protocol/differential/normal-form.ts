import { crc32 } from 'node:zlib';
import { ZERO_UUID } from '../../../src/base/index.ts';
import { batchHeader, errorInfo, readRecords, UNCOMPRESSED_BYTES_MAX } from '../../../src/protocol/index.ts';

/** A message in which lists have become objects with keys such as `[orders]`, so that each value has a path. */
export type Tree = string | number | boolean | null | { readonly [key: string]: Tree };

/** Texts for people, and addresses. */
const IGNORED = /[eE]rrorMessage$|^(statusDetail|documentation|clusterId|brokers|port|nodeEndpoints)$/;
/** Each cluster chooses these numbers. Only negative ones have a fixed meaning. */
const CHOSEN = /^((leader|coordinator|group|assignment|endpointInformation)Epoch|leaderId|controllerId|nodeId)$/;
const TIMES = /[tT]imestamp$|^(logAppendTimeMs|transactionStartTimeMs)$/;
/** The lists whose order has a meaning. */
const ORDERED = /^(records|headers|synonyms|filterResults|creationResults)$/;
/** The first of these fields that an item has names it in its list. */
const NAMING = (
  'name topic topicId resourceName groupId transactionalId memberId subtopologyId producerId ' +
  'partitionIndex partition index key statusCode'
).split(' ');

/** Removes from the messages of one sequence and cluster what two correct clusters need not agree on. */
export class NormalForm {
  readonly #prefix: string;
  readonly #startMs: number;
  readonly #aliases = new Map<string | number, string>([[ZERO_UUID, '']]);

  constructor(prefix: string, startMs: number) {
    this.#prefix = prefix;
    this.#startMs = startMs;
  }

  /** Names an id that the cluster has chosen. Different ids get different names. */
  alias(id: string | number, name: string): void {
    if (this.#aliases.has(id)) return;
    const earlier = [...this.#aliases.values()].filter((each) => each.startsWith(`${name}#`));
    this.#aliases.set(id, `${name}#${earlier.length + 1}`);
  }

  of(value: unknown, field = ''): Tree {
    if (value === null || value === undefined) return null;
    if (typeof value === 'boolean') return value;
    if (typeof value === 'number') return this.#number(value, field);
    if (typeof value !== 'object') return (this.#aliases.get(`${value}`) ?? `${value}`).replaceAll(this.#prefix, '');
    if (Buffer.isBuffer(value)) {
      if (field === 'records') return this.of(batchesOf(value), field);
      return value.length <= 12 ? `0x${value.toString('hex')}` : `${value.length} bytes, CRC ${crc32(value)}`;
    }
    if (Array.isArray(value)) return this.#list(value, field);
    const entries = Object.entries(value).filter(([key, each]) => each !== undefined && !IGNORED.test(key));
    return Object.fromEntries(entries.map(([key, each]) => [key, this.of(each, key)]));
  }

  #number(value: number, field: string): Tree {
    if (/errorCode$/i.test(field)) return errorInfo.get(value)?.name ?? value;
    if (value < 0) return value;
    if (/producerId$/i.test(field)) return this.#aliases.get(value) ?? value;
    if (CHOSEN.test(field)) return 'any';
    if (value === 0) return value;
    if (field === 'memberEpoch' || field === 'throttleTimeMs') return 'positive';
    if (!TIMES.test(field)) return value;
    return value >= this.#startMs && value <= Date.now() ? 'now' : `${value - this.#startMs} ms from the start`;
  }

  #list(values: readonly unknown[], field: string): Tree {
    if (field === 'replicaNodes' || field === 'isrNodes') return `${new Set(values).size} brokers`;
    const items = values.map((each) => this.of(each));
    if (ORDERED.test(field)) return Object.fromEntries(items.map((item, at) => [`[${at}]`, item]));
    const named: Record<string, Tree> = {};
    for (const item of items.sort((a, b) => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1))) {
      const names = typeof item === 'object' ? NAMING.map((key) => item?.[key] ?? '') : [item];
      let name = `${names.find((each) => each !== '') ?? ''}`;
      while (`[${name}]` in named) name += '+';
      named[`[${name}]`] = item;
    }
    return named;
  }
}

/** Leaves out an incomplete batch at the end, as clients do. */
export function batchesOf(bytes: Buffer) {
  const batches = [];
  for (let at = 0; at + batchHeader.HEADER_BYTES <= bytes.length; at += batchHeader.sizeBytes(bytes, at)) {
    if (at + batchHeader.sizeBytes(bytes, at) > bytes.length) break;
    const records = readRecords(bytes, at, { uncompressedBytesMax: UNCOMPRESSED_BYTES_MAX });
    batches.push({
      baseOffset: batchHeader.baseOffset(bytes, at),
      lastOffset: batchHeader.lastOffset(bytes, at),
      isIntact: batchHeader.crc(bytes, at) === batchHeader.computeCrc(bytes, at),
      attributes: batchHeader.attributes(bytes, at),
      maxTimestamp: batchHeader.maxTimestamp(bytes, at),
      producerId: batchHeader.producerId(bytes, at),
      producerEpoch: batchHeader.producerEpoch(bytes, at),
      baseSequence: batchHeader.baseSequence(bytes, at),
      // The value of a marker is the coordinator's epoch.
      records: batchHeader.isControl(bytes, at) ? records.map((record) => ({ ...record, value: null })) : records,
    });
  }
  return batches;
}
