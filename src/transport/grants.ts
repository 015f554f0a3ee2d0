import type { NodeId } from '../raft/index.ts';
import type { Grant, ReceiveMemory } from './budget.ts';

/** A budget is renewed in steps of this share, so that few messages cause a grant. */
const STEP_SHARE = 1 / 8;
/** A peer is busy for this many ticks after its budget was renewed. */
const BUSY_TICKS = 5;
const DEFAULT_MEMORY: ReceiveMemory = { budgetBytes: 32 << 20, waitForRoom: () => undefined };

/** The data connection from a peer. */
export interface Grantee {
  grant(grant: Grant): void;
}

/** Outlasts connections, or each new one would bring a further budget to a disk that hangs. */
class Account {
  connection: Grantee | undefined;
  /** On the present connection. */
  receivedBytes = 0;
  sizeBytes = 0;
  /** Received, and not granted again. */
  usedBytes = 0;
  /** The part of `usedBytes` that waits for the disk. */
  keptBytes = 0;
  busyTicks = 0;
}

/** The receiver's side of flow control: divides the memory among the peers, and renews their budgets. */
export class Grants {
  readonly #accounts = new Map<NodeId, Account>();
  #memory = DEFAULT_MEMORY;
  #isWaiting = false;

  setMemory(memory: ReceiveMemory): void {
    this.#memory = memory;
    this.#divide();
  }

  connected(peer: NodeId, connection: Grantee): void {
    const account = this.#accountOf(peer);
    account.connection = connection;
    account.receivedBytes = 0;
    account.sizeBytes = 0;
    this.#divide();
  }

  disconnected(peer: NodeId, connection: Grantee): void {
    const account = this.#accounts.get(peer);
    if (account?.connection === connection) account.connection = undefined;
  }

  /** See Budgets.keep. */
  keep(peer: NodeId, bytes: number): () => void {
    const account = this.#accountOf(peer);
    account.keptBytes += bytes;
    return () => {
      account.keptBytes -= bytes;
      this.#renew(account);
    };
  }

  /** Counts a message after it was handled. Unless it is kept, it is granted again, whatever became of it. */
  received(peer: NodeId, bytes: number): void {
    const account = this.#accountOf(peer);
    account.receivedBytes += bytes;
    account.usedBytes += bytes;
    this.#renew(account);
  }

  tick(): void {
    for (const [peer, account] of this.#accounts) {
      if (account.busyTicks > 0) account.busyTicks--;
      if (account.connection === undefined && account.keptBytes === 0 && !this.#isWaiting) this.#accounts.delete(peer);
    }
    this.#divide();
  }

  #accountOf(peer: NodeId): Account {
    let account = this.#accounts.get(peer);
    if (account === undefined) {
      account = new Account();
      this.#accounts.set(peer, account);
    }
    return account;
  }

  /** All peers share one half, and the busy ones the other: in a large cluster, few may send most of the records. */
  #divide(): void {
    const accounts = [...this.#accounts.values()];
    const busy = accounts.filter(({ busyTicks }) => busyTicks > 0).length;
    const halfBytes = this.#memory.budgetBytes / 2;
    for (const account of accounts) {
      const sizeBytes = Math.ceil(halfBytes / accounts.length + (account.busyTicks > 0 ? halfBytes / busy : 0));
      if (sizeBytes === account.sizeBytes) continue;
      account.sizeBytes = sizeBytes;
      if (!this.#renew(account)) announce(account);
    }
  }

  /** Returns whether the peer has got a grant. */
  #renew(account: Account): boolean {
    if (account.usedBytes - account.keptBytes < account.sizeBytes * STEP_SHARE || !this.#hasRoom()) return false;
    account.usedBytes = account.keptBytes;
    account.busyTicks = BUSY_TICKS;
    announce(account);
    return true;
  }

  #hasRoom(): boolean {
    if (this.#isWaiting) return false;
    const room = this.#memory.waitForRoom();
    if (room === undefined) return true;
    this.#isWaiting = true;
    void room.then(() => {
      this.#isWaiting = false;
      for (const account of this.#accounts.values()) this.#renew(account);
    });
    return false;
  }
}

function announce({ connection, receivedBytes, sizeBytes, usedBytes }: Account): void {
  connection?.grant({ totalBytesMax: receivedBytes + sizeBytes - usedBytes, sizeBytes });
}
