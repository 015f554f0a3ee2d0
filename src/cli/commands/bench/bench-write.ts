import { createHistogram } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import type { MessageToProduce, Producer } from '@platformatic/kafka';

/** Maximum batch size, unless one record is larger; well below the default of max.message.bytes. */
const BATCH_BYTES = 128 * 1024;
/** Maximum number of records in a batch. */
const BATCH_RECORDS = 5_000;
/** Maximum number of batches in flight to each broker. */
const BATCHES_IN_FLIGHT = 4;
/** Timer delay that is attributed to this process, not to the broker. */
const TIMER_LATE_MS = 5;

export type BenchProducer = Producer<Buffer, Buffer, Buffer, Buffer>;
type Message = MessageToProduce<Buffer, Buffer, Buffer, Buffer>;

/** The load to write. Writing ends after `seconds` or `records`, whichever comes first. */
export interface Load {
  readonly topic: string;
  readonly partitions: number;
  /** Brokers that lead these partitions. */
  readonly leaders: number;
  readonly acks: number;
  readonly recordBytes: number;
  readonly seconds: number;
  readonly records: number;
  /** Records per second; Infinity for as fast as the brokers accept them. */
  readonly rate: number;
}

export interface Written {
  readonly records: number;
  readonly seconds: number;
  /** Time from sending a batch to its acknowledgement. */
  readonly latencyMs: { readonly p50: number; readonly p99: number; readonly max: number };
}

/** Writes until the load's end and waits for every acknowledgement. Batches go to the partitions in turn. */
export async function writeRecords(
  producer: BenchProducer,
  load: Load,
  onWritten: (records: number) => void,
): Promise<Written> {
  const values = randomValues(load.recordBytes);
  // A histogram with fixed memory and three significant digits.
  const latencyUs = createHistogram();
  const inFlight = new Set<Promise<void>>();
  let failure: unknown;
  const send = (count: number, partition: number, sinceMs: number): void => {
    const messages = values(count).map((value): Message => ({ topic: load.topic, partition, value }));
    const sending = producer.send({ messages, acks: load.acks }).then(
      () => {
        latencyUs.record(Math.max(1, Math.round((performance.now() - sinceMs) * 1_000)));
        onWritten(count);
      },
      (error: unknown) => {
        failure ??= error;
      },
    );
    const tracked: Promise<void> = sending.finally(() => inFlight.delete(tracked));
    inFlight.add(tracked);
  };

  const startMs = performance.now();
  const endMs = startMs + load.seconds * 1_000;
  let sent = 0;
  for (let batch = 0; sent < load.records;) {
    if (inFlight.size >= BATCHES_IN_FLIGHT * load.leaders) await Promise.race(inFlight);
    const nowMs = performance.now();
    if (failure !== undefined || nowMs >= endMs) break;
    const dueMs = startMs + (sent / load.rate) * 1_000;
    if (dueMs > nowMs) {
      await sleep(Math.min(dueMs, endMs) - nowMs);
      continue;
    }
    const due = load.rate === Number.POSITIVE_INFINITY ? load.records : ((nowMs - dueMs) / 1_000) * load.rate + 1;
    const count = Math.min(Math.floor(due), load.records - sent, batchRecords(load.recordBytes));
    // If records could not be sent on time, count their latency from when they were due.
    const late = load.rate !== Number.POSITIVE_INFINITY && nowMs - dueMs > TIMER_LATE_MS;
    send(count, batch++ % load.partitions, late ? dueMs : nowMs);
    sent += count;
  }
  await Promise.all(inFlight);
  if (failure !== undefined) throw failure;
  const percentileMs = (percentile: number): number => latencyUs.percentile(percentile) / 1_000;
  return {
    records: sent,
    seconds: (performance.now() - startMs) / 1_000,
    latencyMs: { p50: percentileMs(50), p99: percentileMs(99), max: latencyUs.max / 1_000 },
  };
}

function batchRecords(recordBytes: number): number {
  return Math.max(1, Math.min(BATCH_RECORDS, Math.floor(BATCH_BYTES / recordBytes)));
}

/** Gives values of random letters, which compress like text, and differ within a batch. */
function randomValues(recordBytes: number): (count: number) => Buffer[] {
  const batchBytes = batchRecords(recordBytes) * recordBytes;
  const letters = Buffer.allocUnsafe(2 * batchBytes);
  for (let at = 0; at < letters.length; at++) letters[at] = 97 + Math.floor(Math.random() * 26);
  return (count) => {
    const start = Math.floor(Math.random() * (letters.length - count * recordBytes));
    return Array.from({ length: count }, (_, index) => {
      const from = start + index * recordBytes;
      return letters.subarray(from, from + recordBytes);
    });
  };
}
