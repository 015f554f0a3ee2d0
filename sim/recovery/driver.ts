import type { Server } from '../../src/server/index.ts';
import { SimClient } from '../restore/sim-client.ts';
import { check } from '../run/violation.ts';
import type { SimWorld } from '../world/host.ts';
import type { RecoveryCluster } from './recovery-cluster.ts';

export const CLIENT_ID = 7;
export const WAIT_US_MAX = 60_000_000;
const SLICE_US = 20_000;

/** Advances virtual time until some work on the machines is done. */
export class Driver {
  readonly world: SimWorld;
  readonly cluster: RecoveryCluster;

  constructor(world: SimWorld, cluster: RecoveryCluster) {
    this.world = world;
    this.cluster = cluster;
  }

  async start(ids: readonly number[]): Promise<void> {
    for (const id of ids) this.cluster.start(id);
    await this.until(() => ids.every((id) => this.cluster.servers.has(id)), `nodes ${ids.join(', ')} serve`);
  }

  /** Runs `work` on the client's machine, with these nodes as bootstrap servers. */
  async asClient<Result>(
    nodeIds: readonly number[],
    what: string,
    work: (client: SimClient) => Promise<Result>,
  ): Promise<Result> {
    const result = await this.outcomeOf<Result>(what, (watch) =>
      this.world.start(CLIENT_ID, (environment) => watch(work(new SimClient(environment, nodeIds)))),
    );
    this.world.kill(CLIENT_ID);
    return result;
  }

  /** Runs `work` on a node's machine. */
  on<Result>(id: number, work: (server: Server) => Promise<Result>): Promise<Result> {
    return this.outcomeOf(`n${id} responds`, (watch) =>
      this.world.machine(id).run(() => watch(work(this.cluster.servers.get(id)!))),
    );
  }

  /** Advances the time until the promise that `begin` passes on is settled. */
  private async outcomeOf<Result>(
    what: string,
    begin: (watch: (work: Promise<Result>) => void) => void,
  ): Promise<Result> {
    const outcomes: (() => Result)[] = [];
    begin((work) => {
      work.then(
        (result) => outcomes.push(() => result),
        (error: unknown) =>
          outcomes.push(() => {
            throw error;
          }),
      );
    });
    await this.until(() => outcomes.length > 0, what);
    return outcomes[0]!();
  }

  async until(isTrue: () => boolean, what: string, sliceUs = SLICE_US): Promise<void> {
    const { world, cluster } = this;
    const untilUs = world.scheduler.nowUs + WAIT_US_MAX;
    while (!isTrue()) {
      const explain = (): string => `waited until ${what}; ended: ${JSON.stringify([...cluster.exits])}`;
      check(world.scheduler.nowUs < untilUs, 'service after healing', explain);
      await world.runFor(sliceUs);
    }
  }
}
