import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { Deserializer, deserialize, Serializer, serialize } from 'node:v8';
import { Limiter, version, workerFile } from '../../base/index.ts';
import type { PeerAnswer, PeerRead, RemoteUser, WebHost } from '../api/index.ts';
import { type ReadPool, sharedReadPool } from './pool.ts';
import { inPool, type Share, type SharedRead } from './shares.ts';

/** The collectors that a node runs for another. */
const PROGRAMS = ['web/search/collect/search', 'web/search/score/statistics', 'web/search/engine/field-kinds'];
/** A node answers within this time, also if the read goes on. So a node that has failed is noticed soon. */
const STEP_MS = 500;
/** A read ends if nobody has asked for it for this long. */
const ABANDONED_MS = 5_000;
/** The reads that a node has open on each other one, which leaves calls for the cluster's own work; and for all others. */
const [SENT_MAX, SERVED_MAX] = [16, 256];
/** Maximum size of a request or result, since the event loops of both nodes copy it. */
const MESSAGE_BYTES_MAX = 8 * 2 ** 20;

interface PeerRequest extends Pick<SharedRead, 'topicId' | 'analyzer' | 'ranges' | 'task'> {
  /** Tasks and results can differ between releases. */
  readonly release: string;
  readonly program: string;
  readonly isDivided: boolean;
}

interface Served {
  readonly answer: Promise<PeerAnswer>;
  readonly end: AbortController;
  readonly timer: NodeJS.Timeout;
}

/** Runs collectors on the nodes that have the parts, and here for other nodes. */
export class PeerReads {
  readonly #host: WebHost;
  readonly #pool: ReadPool;
  readonly #release = version();
  /** By node. */
  readonly #sent = new Map<number, Limiter>();
  readonly #served = new Map<string, Served>();

  constructor(host: WebHost, pool: ReadPool) {
    this.#host = host;
    this.#pool = pool;
  }

  /** Undefined if that node does not answer. An abort gives the result so far. Never rejects. */
  read<Result>(
    nodeId: number,
    user: RemoteUser | undefined,
    { topic, topicId, analyzer, ranges, task, program: url }: SharedRead,
    isDivided: boolean,
    signal: AbortSignal,
  ): Promise<readonly Share<Result>[] | undefined> {
    const program = PROGRAMS.find((name) => workerFile(name).href === url.href);
    const unread = [{ ranges, collected: undefined }];
    const ask = async (): Promise<readonly Share<Result>[] | undefined> => {
      if (program === undefined || signal.aborted) return undefined;
      const request = { release: this.#release, program, topicId, analyzer, ranges, task, isDivided };
      const bytes = serialize(request satisfies PeerRequest);
      if (bytes.length > MESSAGE_BYTES_MAX) return undefined;
      const step = { nodeId, id: randomUUID(), topic, user };
      let answer = await this.#host.ownNode.ask('peerRead', {
        ...step,
        request: bytes.toString('base64'),
        stops: false,
      });
      for (let stops = false; answer === 'running' && !stops;) {
        stops = signal.aborted;
        answer = await this.#host.ownNode.ask('peerRead', { ...step, stops });
      }
      if (answer === null) return undefined;
      return typeof answer === 'string' ? unread : (decoded(answer.result) as Share<Result>[]);
    };
    const limiter = this.#sent.getOrInsertComputed(nodeId, () => new Limiter(SENT_MAX));
    return limiter.run(ask).catch((error: unknown) => {
      this.#host.logger.warn({ err: error, topic }, `node ${nodeId} cannot take its share of a search`);
      return undefined;
    });
  }

  /** For the server, which has checked that the user may read the topic. */
  async answer(step: PeerRead): Promise<PeerAnswer> {
    const served = step.request === undefined ? this.#served.get(step.id) : this.#begin(step, step.request);
    if (served === undefined) return null;
    served.timer.refresh();
    if (step.stops) served.end.abort();
    const answer = await Promise.race([served.answer, sleep(STEP_MS, 'running' as const, { ref: false })]);
    if (answer !== 'running') this.#forget(step.id);
    return answer;
  }

  close(): void {
    for (const id of this.#served.keys()) this.#forget(id);
  }

  #begin({ id, topic, user }: PeerRead, text: string): Served | undefined {
    if (this.#served.size >= SERVED_MAX || this.#served.has(id)) return undefined;
    const end = new AbortController();
    const answer = this.#run(topic, user, text, end.signal).catch((error: unknown) => {
      this.#host.logger.warn({ err: error, topic }, 'cannot take a share of another node’s search');
      return null;
    });
    const served = { answer, end, timer: setTimeout(() => this.#forget(id), ABANDONED_MS).unref() };
    this.#served.set(id, served);
    return served;
  }

  async #run(topic: string, user: RemoteUser | undefined, text: string, signal: AbortSignal): Promise<PeerAnswer> {
    const { release, program, isDivided, ...request } = deserialize(Buffer.from(text, 'base64')) as PeerRequest;
    const { facts } = this.#host;
    // The user's credentials stay on the node that has them. Without a user, nobody has checked the ACLs.
    const isRelayed = facts.login !== undefined;
    if (release !== this.#release || !PROGRAMS.includes(program) || (isRelayed && user === undefined)) return null;
    const partitions = await this.#pool.partitionsOf(topic, request.topicId);
    const numbers = new Set(partitions.flatMap((each) => (each.topic === topic ? each.partition : [])));
    if (!request.ranges.every(({ partition }) => numbers.has(partition))) return null;
    const read = { ...request, topic, partitions, program: workerFile(program), isRelayed };
    const bytes = encoded(await inPool(this.#pool, { facts, user: user?.name }, read, isDivided, signal));
    return bytes.length > MESSAGE_BYTES_MAX ? 'failed' : { result: bytes.toString('base64') };
  }

  #forget(id: string): void {
    const served = this.#served.get(id);
    this.#served.delete(id);
    clearTimeout(served?.timer);
    served?.end.abort();
  }
}

/** Unlike `serialize`, this keeps the views of one buffer on one buffer, as a message between threads does. */
function encoded(value: unknown): Buffer {
  const serializer = new Serializer();
  serializer.writeHeader();
  serializer.writeValue(value);
  return serializer.releaseBuffer();
}

function decoded(text: string): unknown {
  const deserializer = new Deserializer(Buffer.from(text, 'base64'));
  deserializer.readHeader();
  return deserializer.readValue();
}

/** For `host.shared`. */
export function sharedPeerReads(host: WebHost): PeerReads {
  return new PeerReads(host, host.shared.get(sharedReadPool));
}
