import type { MetadataView } from '../../../metadata/index.ts';
import type { Epochs } from '../epochs.ts';
import type { Handler } from '../injected-error.ts';
import { WEB_CLIENT } from '../request-subjects.ts';
import { type ClientConnection, Connections } from './connections.ts';
import { confirmationFor, isJoin, isOfMember, Members } from './members.ts';
import { type ClientCall, Positions } from './positions.ts';
import type { LogEnds } from './readers.ts';
import type { Ends } from './starts.ts';
import { TopicIds } from './topic-ids.ts';
import { Writes } from './writes.ts';

/** These wait for other clients or for records, and change nothing that could outlast a reset. */
const WAITING_APIS = ['Fetch', 'ShareFetch', 'JoinGroup', 'SyncGroup'];

/** Every request of a client passes here. Holds them back during a reset, and follows what the clients believe. */
export class ClientGate {
  readonly connections = new Connections();
  readonly members = new Members(this.connections);
  readonly writes = new Writes();
  readonly topicIds = new TopicIds();
  readonly positions: Positions;
  readonly #inProgress = new Set<ClientCall>();
  #hold: { readonly isAll: boolean; readonly released: PromiseWithResolvers<void> } | undefined;

  constructor(epochs: Epochs) {
    this.positions = new Positions(this.connections, this.members, epochs);
  }

  /** The requests that have passed and may still change something. */
  get inProgress(): string[] {
    const calls = [...this.#inProgress].filter(({ connection }) => connection.cutInTest === undefined);
    return calls.map(({ handler, context }) => `${handler.api.name} of the client ${context.clientId}`);
  }

  /** Holds back attempts to join a group, or all requests, until `release`. */
  hold(what: 'joins' | 'all'): void {
    this.#hold = { isAll: what === 'all', released: this.#hold?.released ?? Promise.withResolvers() };
  }

  /** To be called before the test breaks the connections that `isBroken` accepts. */
  cut(isBroken: (connection: ClientConnection) => boolean): void {
    for (const connection of this.connections.cut(isBroken)) {
      this.positions.onCut(connection);
      if (connection.isOfConsumer) this.members.expectRestarts(connection.clientId);
    }
  }

  /** `deleted`: the ends of the partitions before the reset. `seeded`: those after it. */
  nextTest(deleted: LogEnds, seeded: Ends): void {
    this.connections.nextTest();
    this.members.nextTest(seeded);
    this.positions.nextTest(deleted, seeded);
    this.writes.clear();
  }

  release(): void {
    this.#hold?.released.resolve();
    this.#hold = undefined;
  }

  wrap(handler: Handler, nodeId: number, metadata: () => MetadataView): Handler {
    const { name } = handler.api;
    return {
      ...handler,
      handle: (context, given) => {
        const connection = this.connections.of(context, nodeId);
        connection.isOfConsumer ||= name === 'Fetch' || isOfMember(name, given);
        if (isOfMember(name, given)) this.members.onArrival(connection, name, given);
        const hold = this.#hold;
        const wasHeld = hold !== undefined && (hold.isAll || isJoin(name, given));
        const pass = (): unknown =>
          this.topicIds.translate(context, given, metadata, (request) =>
            this.#pass({ handler, context, request, connection, metadata, wasHeld }),
          );
        return wasHeld ? hold.released.promise.then(pass) : pass();
      },
    };
  }

  #pass(call: ClientCall): unknown {
    const { handler, context, request, connection } = call;
    const { name } = handler.api;
    const follower = name === 'Produce' ? this.writes : this.positions;
    const response = WEB_CLIENT.test(context.clientId) ? handler.handle(context, request) : follower.handle(call);
    const follow = (result: unknown): unknown => {
      if (!isOfMember(name, request)) return result;
      const confirmation = name === 'OffsetCommit' && this.#hold !== undefined ? confirmationFor(result) : undefined;
      return confirmation ?? this.members.onResponse(connection, name, request, result);
    };
    if (!(response instanceof Promise)) return follow(response);
    if (!WAITING_APIS.includes(name)) this.#inProgress.add(call);
    return response.then(follow).finally(() => this.#inProgress.delete(call));
  }
}
