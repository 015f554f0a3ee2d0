import type { History } from '../run/history.ts';
import type { SeededRandom } from '../world/random.ts';
import type { Scheduler } from '../world/scheduler.ts';
import type { WriteLedger } from './checks/write-ledger.ts';
import type { Answer } from './client-calls.ts';
import type { LoadPlan } from './plan/plan.ts';
import type { Replica } from './replica.ts';

/** After an election, the old leaders are tested against the new one this many times, within this time. */
const DUEL_ROUNDS = 6;
const DUEL_US_MAX = 1_000_000;
/** Clients use the group as one log. */
const KEY = 'log';

/**
 * Simulated clients: each sends a request, waits for the answer or a timeout, pauses, and sends the next one. They
 * prefer nodes that consider themselves leader, including deposed ones, since those can do harm.
 */
export class Load {
  /** Number of unanswered calls. */
  openCalls = 0;
  writesAnswered = 0;
  readsAnswered = 0;
  private readonly plan: LoadPlan;
  private readonly scheduler: Scheduler;
  private readonly random: SeededRandom;
  private readonly replicas: readonly Replica[];
  private readonly history: History;
  private readonly ledger: WriteLedger;
  private nextWriteId = 1;
  private isStopped = false;

  constructor(
    plan: LoadPlan,
    scheduler: Scheduler,
    random: SeededRandom,
    replicas: readonly Replica[],
    history: History,
    ledger: WriteLedger,
  ) {
    this.plan = plan;
    this.scheduler = scheduler;
    this.random = random;
    this.replicas = replicas;
    this.history = history;
    this.ledger = ledger;
  }

  start(): void {
    for (let client = 1; client <= this.plan.clients; client++) this.think(client);
  }

  stop(): void {
    this.isStopped = true;
  }

  /** Sends several writes at the same moment, on behalf of no particular client. */
  burst(writes: number): void {
    const replica = this.chooseReplica();
    for (let count = 0; count < writes; count++) this.write(0, replica, () => {});
  }

  /** Sends one write to `replica`. `done` is told whether it was acknowledged. */
  write(client: number, replica: Replica, done: (isWritten: boolean) => void): void {
    const writeId = this.nextWriteId++;
    const operation = this.history.invoke(client, 'write', KEY, this.scheduler.nowUs);
    replica.write(
      writeId,
      this.plan.payloadBytes,
      this.onAnswer((position) => {
        if (position === 'refused') {
          this.ledger.refused(writeId);
        } else if (position !== 'late') {
          this.writesAnswered++;
          this.ledger.acknowledged(writeId, position);
          this.history.answer(operation, position);
        }
        done(typeof position === 'number');
      }),
    );
  }

  /** Sends one linearizable read to `replica`. `done` is told whether it was answered. */
  read(client: number, replica: Replica, done: (isRead: boolean) => void): void {
    const operation = this.history.invoke(client, 'read', KEY, this.scheduler.nowUs);
    replica.read(
      this.onAnswer((position) => {
        if (typeof position === 'number') {
          this.readsAnswered++;
          this.history.answer(operation, position);
        }
        done(typeof position === 'number');
      }),
    );
  }

  /**
   * Called after an election. The previous leader may not know of it yet, so clients write through the new leader and
   * at the same time read from the old one, which reveals stale reads.
   */
  challengeOldLeaders(): void {
    for (let round = 0; round < DUEL_ROUNDS; round++) {
      this.scheduler.after(this.random.heavyTailed(200, DUEL_US_MAX), () => this.duel());
    }
  }

  private duel(): void {
    if (this.isStopped) return;
    const leading = this.replicas.filter((replica) => replica.isLeader);
    leading.sort((left, right) => right.node.term - left.node.term);
    const [newest, ...old] = leading;
    if (newest === undefined || old.length === 0) return;
    this.write(0, newest, (isWritten) => {
      if (!isWritten) return;
      for (const replica of old) this.read(0, replica, () => {});
    });
  }

  private think(client: number): void {
    this.scheduler.after(this.random.heavyTailed(this.plan.thinkMs * 300, this.plan.thinkMs * 10_000), () => {
      if (this.isStopped) return;
      const replica = this.chooseReplica();
      const again = (): void => this.think(client);
      if (this.random.permille(this.plan.readPermille)) this.read(client, replica, again);
      else this.write(client, replica, again);
    });
  }

  private chooseReplica(): Replica {
    const leading = this.replicas.filter((replica) => replica.isLeader);
    const isStray = leading.length === 0 || this.random.permille(this.plan.strayPermille);
    return this.random.pick(isStray ? this.replicas : leading);
  }

  /** The first of answer and timeout counts, as for a client that disconnects. */
  private onAnswer(told: (position: number | 'refused' | 'late') => void): Answer {
    let isOver = false;
    this.openCalls++;
    const end = (): void => {
      isOver = true;
      this.openCalls--;
    };
    const timeout = this.scheduler.after(this.plan.timeoutMs * 1000, () => {
      if (isOver) return;
      end();
      told('late');
    });
    return (position) => {
      if (isOver) return;
      this.scheduler.cancel(timeout);
      end();
      told(position);
    };
  }
}
