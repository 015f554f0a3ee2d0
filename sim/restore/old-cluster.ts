import { deleteTopics } from '../../src/client/index.ts';
import { InvariantViolation } from '../run/violation.ts';
import type { FaultyStore } from './faulty-store.ts';
import type { Moments } from './moments.ts';
import { type Loss, TOPICS } from './restore-plan.ts';
import { SimClient } from './sim-client.ts';
import type { Side, Surroundings } from './sim-cluster.ts';

/** A mark and a removal that are under way at the same time cannot know of each other. */
const CROSSING_US = 100_000;
/** Longer than `file.delete.delay.ms`, so that all removals that wait become due. */
const LINGER_MS = 1_300;

/** Loses the source cluster, and lets it return to the store that its successor uses. */
export class OldCluster {
  /** It has reached the store again. */
  hasReturned = false;
  private readonly loss: Loss;
  private readonly side: Side;
  private readonly store: FaultyStore;
  private readonly surroundings: Surroundings;
  /** Ends the present outage. */
  private revive: (() => void | Promise<void>) | undefined;

  constructor(loss: Loss, side: Side, store: FaultyStore, surroundings: Surroundings) {
    this.loss = loss;
    this.side = side;
    this.store = store;
    this.surroundings = surroundings;
  }

  async lose(): Promise<void> {
    const { loss, store } = this;
    const { machineIds } = this.side.cluster;
    const machines = machineIds.map((id) => this.surroundings.world.machine(id));
    for (const awaited of loss.afterRequests) {
      await new Promise<void>((resolve) => {
        store.watch(({ kind, key, machineId }) => {
          // A look for another owner ends with the successors.
          if (key.includes('/tokens/') && kind !== 'remove') return;
          if (key.endsWith('/points/')) return;
          if (kind === awaited && machineIds.includes(machineId)) resolve();
        });
      });
    }
    this.forbidRemovals();
    if (loss.by === 'power') return this.stop();
    for (const machine of machines) {
      if (loss.by === 'pause') machine.pause();
      else store.cutOff.add(machine.id);
    }
    this.revive = () => {
      store.cutOff.clear();
      for (const machine of machines) machine.resume();
    };
  }

  stop(): void {
    const { cluster } = this.side;
    cluster.lose();
    this.revive = () => cluster.start();
  }

  /** Resolves when the restore has ended, and the old cluster has had the time to do harm. */
  async returnDuring(moments: Moments): Promise<void> {
    const { returnsAt } = this.loss;
    if (returnsAt === null) return;
    await moments.until(returnsAt);
    const isDuring = !moments.hasPassed('after');
    this.surroundings.trace.reach(`the old cluster returns ${isDuring ? 'during' : 'after'} the restore`);
    // The operator may stop it before it serves.
    const starting = this.comeBack();
    await moments.until('after');
    await (this.revive === undefined ? starting : this.comeBack());
    // Somebody tidies up there.
    const client = new SimClient(this.side.client.environment, this.side.cluster.nodeIds);
    await deleteTopics(client, [TOPICS[0]]);
    await client.sleep(LINGER_MS);
    this.stop();
  }

  private async comeBack(): Promise<void> {
    const { revive } = this;
    this.revive = undefined;
    this.hasReturned = true;
    await revive?.();
  }

  private forbidRemovals(): void {
    const { world, onFailure } = this.surroundings;
    let markedUs = Number.POSITIVE_INFINITY;
    this.store.watch(({ kind, key, machineId }) => {
      const { nowUs } = world.scheduler;
      if (kind === 'put' && key.includes('/successors/')) markedUs = Math.min(markedUs, nowUs);
      if (kind === 'remove' && nowUs > markedUs + CROSSING_US && this.side.cluster.machineIds.includes(machineId)) {
        onFailure(new InvariantViolation('a replaced cluster deletes nothing', `n${machineId} removes ${key}`));
      }
    });
  }
}
