import type { RemoteUser } from './session-questions.ts';

/** A step of a read that one node runs for another. The first has the `request`; the others wait for its result. */
export interface PeerRead {
  /** Random. */
  readonly id: string;
  readonly topic: string;
  /** Undefined without authentication. */
  readonly user?: RemoteUser | undefined;
  /** In Base64, as the result is: only web processes read them. */
  readonly request?: string | undefined;
  /** Asks for the result so far. */
  readonly stops: boolean;
}

/** `failed`: another replica would fail too. Null: this node cannot answer, but another may. */
export type PeerAnswer = 'running' | 'failed' | { readonly result: string } | null;

export interface PeerReadQuestions {
  /** For each partition of a searchable topic: the nodes that have its parts, with the leader first. */
  readonly searchNodes: {
    readonly parameter: { readonly topic: string; readonly topicId: string };
    readonly answer: readonly (readonly number[])[];
  };
  readonly peerRead: { readonly parameter: PeerRead & { readonly nodeId: number }; readonly answer: PeerAnswer };
}

/** Methods of the web process that the server calls. */
export interface WebMethods {
  readonly peerRead: (read: PeerRead) => Promise<PeerAnswer>;
}
