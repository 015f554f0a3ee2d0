// To save traffic, a node reports to the controller only what has changed since its last report. Each request names the
// last report that the controller has received. If that is not the node's last one, as after a lost answer, a restart
// or a change of controller, the node sends everything.
import type { NodeCalls } from '../../cluster/index.ts';
import type { NodeId } from '../../raft/index.ts';
import { applyDifferences, type Differences, differences } from '../../recovery-points/index.ts';

interface Report {
  readonly id: string;
  readonly entries: ReadonlyMap<string, string>;
}

interface Request {
  /** The id of the last report that the controller has of this node, and the id for the new one. */
  readonly known: string;
  readonly next: string;
}

interface Response {
  readonly isWhole: boolean;
  readonly changes: Differences;
}

const NONE: Report = { id: '', entries: new Map() };

export function serveChanges(
  calls: Pick<NodeCalls, 'serve'>,
  method: string,
  entries: () => Iterable<readonly [string, string]>,
): void {
  let last = NONE;
  calls.serve(method, ({ known, next }: Request): Response => {
    const before = known === last.id ? last : NONE;
    last = { id: next, entries: new Map(entries()) };
    return { isWhole: before === NONE, changes: differences(before.entries, last.entries) };
  });
}

/** The nodes' reports of one kind, during one term of the controller. */
export class ChangeReports {
  readonly #calls: Pick<NodeCalls, 'call'>;
  readonly #method: string;
  readonly #term: number;
  readonly #reports = new Map<NodeId, Report>();
  #counter = 0;

  constructor(calls: Pick<NodeCalls, 'call'>, method: string, term: number) {
    this.#calls = calls;
    this.#method = method;
    this.#term = term;
  }

  /** Returns all entries of the node. Rejects if it does not answer. */
  async ask(nodeId: NodeId, timeoutMs: number): Promise<Report['entries']> {
    const known = this.#reports.get(nodeId) ?? NONE;
    const request = { known: known.id, next: `${this.#term}-${this.#counter++}` };
    this.#reports.delete(nodeId);
    const { isWhole, changes } = await this.#calls.call<Request, Response>(nodeId, this.#method, request, timeoutMs);
    const entries = applyDifferences((isWhole ? NONE : known).entries, changes);
    this.#reports.set(nodeId, { id: request.next, entries });
    return entries;
  }
}
