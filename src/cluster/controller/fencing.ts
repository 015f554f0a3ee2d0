import type { Clock, Timer } from '../../base/index.ts';
import type { LiveConfig } from '../../config/index.ts';
import type { Metadata } from '../../metadata/index.ts';
import type { NodeId } from '../../raft/index.ts';
import type { Transport } from '../../transport/index.ts';
import type { ControllerTask } from './controller-election.ts';
import type { MemberController } from './member-controller.ts';

/** How often the controller checks for silent members. */
const CHECK_EVERY_MS = 250;

export interface FencingOptions {
  readonly nodeId: NodeId;
  readonly transport: Transport;
  readonly metadata: Metadata;
  readonly members: MemberController;
  readonly config: LiveConfig;
  readonly clock: Clock;
}

/**
 * Fences members on the controller: at once if the process is gone, or after `broker.session.timeout.ms` without
 * contact. A member that sees itself fenced registers again, so a wrong decision of the controller does not last long.
 */
export class Fencing implements ControllerTask {
  readonly #options: FencingOptions;
  #activeSinceMs = 0;
  #timer: Timer | undefined;
  #stopListening: (() => void) | undefined;
  readonly #inProgress = new Set<NodeId>();

  constructor(options: FencingOptions) {
    this.#options = options;
  }

  begin(): void {
    const { clock, transport } = this.#options;
    // Session timeouts start now, since this node was not the controller before.
    this.#activeSinceMs = clock.monotonicMs();
    this.#stopListening = transport.onPeer(({ peer, state, reason }) => {
      if (state === 'dead') this.#fence(peer, reason ?? 'its process is gone');
    });
    this.#checkMembers();
  }

  end(): void {
    this.#timer?.cancel();
    this.#stopListening?.();
  }

  #checkMembers(): void {
    const { clock, transport, metadata, nodeId, config } = this.#options;
    const timeoutMs = config.number('broker.session.timeout.ms');
    const nowMs = clock.monotonicMs();
    for (const peer of metadata.brokers.keys()) {
      if (peer === nodeId) continue;
      const { state, lastHeardMs, reason } = transport.peer(peer);
      if (state === 'dead') this.#fence(peer, reason ?? 'its process is gone');
      else if (state !== 'up' && nowMs - Math.max(lastHeardMs, this.#activeSinceMs) >= timeoutMs) {
        this.#fence(peer, `it has not responded for ${timeoutMs} ms`);
      }
    }
    this.#timer = clock.setTimer(CHECK_EVERY_MS, () => this.#checkMembers());
  }

  #fence(peer: NodeId, reason: string): void {
    if (this.#inProgress.has(peer)) return;
    this.#inProgress.add(peer);
    // Ignore a failed write: either this node is no longer the controller, or the next check retries.
    const done = (): void => void this.#inProgress.delete(peer);
    this.#options.members.fence(peer, reason).then(done, done);
  }
}
