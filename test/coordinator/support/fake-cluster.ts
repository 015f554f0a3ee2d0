import assert from 'node:assert/strict';
import type { ApiHandler, RequestContext } from '../../../src/api/index.ts';
import { ServerConfig } from '../../../src/config/index.ts';
import { findCoordinatorHandler } from '../../../src/coordinator/find-coordinator.ts';
import { GroupCoordinator } from '../../../src/coordinator/group/group-coordinator.ts';
import type { ShareStateClient } from '../../../src/coordinator/share-state/client.ts';
import {
  ErrorCode,
  type FindCoordinatorRequest,
  type FindCoordinatorResponseInput,
} from '../../../src/protocol/index.ts';
import { requestContext } from '../../api/request-context.ts';
import { FakeNode } from './fake-node.ts';
import { FakeShareStates } from './fake-share-states.ts';

/** A node with a group coordinator. */
export class FakeCluster extends FakeNode {
  /** The share-state coordinator, in memory. */
  readonly shareStates = new FakeShareStates() as unknown as ShareStateClient;
  groups: GroupCoordinator;
  /** Replaces the authorization of clients, who may do everything otherwise. */
  authorize: RequestContext['authorize'] = () => ErrorCode.NONE;
  readonly #settings: ReadonlyMap<string, string>;

  constructor(settings: Readonly<Record<string, string>> = {}) {
    const all = { 'offsets.topic.num.partitions': '3', ...settings };
    super('__consumer_offsets', Number(all['offsets.topic.num.partitions']));
    this.#settings = new Map(Object.entries(all));
    this.groups = this.#newCoordinator();
  }

  /** Restarts the coordinator with the same log. */
  restart(): void {
    this.groups.stop();
    this.groups = this.#newCoordinator();
  }

  /** Calls the handler of an API of groups as a broker does, after its check of permissions. */
  async ask<Request, Response>(
    createHandler: (groups: GroupCoordinator) => ApiHandler<Request, Response>,
    apiVersion: number,
    request: Request,
  ): Promise<Response> {
    const { access, handle } = createHandler(this.groups);
    const { authorize } = this;
    const context: RequestContext = {
      ...requestContext(-1, apiVersion),
      clientId: 'client',
      // Like that of a broker, it works only as a method.
      authorize(...asked) {
        assert.equal(this, context);
        return authorize(...asked);
      },
      permits(...asked) {
        return this.authorize(...asked) === ErrorCode.NONE;
      },
    };
    const refusal = typeof access === 'function' ? access(context, request) : undefined;
    const answer = refusal ?? (await handle(context, request));
    if (answer === undefined) throw new Error('the handler gave no answer');
    return answer;
  }

  findCoordinator(apiVersion: number, request: FindCoordinatorRequest): Promise<FindCoordinatorResponseInput> {
    return this.ask(({ runtime }) => findCoordinatorHandler(new Map([[0, runtime]])), apiVersion, request);
  }

  #newCoordinator(): GroupCoordinator {
    const groups = new GroupCoordinator({
      ...this.runtimeOptions(),
      config: new ServerConfig(this.#settings),
      nodeRequests: { send: () => assert.fail('there are no other nodes') },
      shareStates: this.shareStates,
      random: { next: () => 0.5, bytes: (length) => this.newId(length) },
    });
    groups.start();
    return groups;
  }
}
