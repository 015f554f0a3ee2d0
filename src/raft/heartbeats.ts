import type { Core } from './core.ts';
import { MessageType } from './message-types.ts';

/** Sends heartbeats to all peers, with the commit index, the newest read attempt and the tick of sending. */
export function broadcastHeartbeat(core: Core): void {
  core.heartbeatWanted = false;
  core.heartbeatElapsed = 0;
  const readId = core.reads.attemptForHeartbeat();
  sendHeartbeats(core, readId, false);
}

/** The last heartbeat before the group quiesces: followers with the whole log stop ticking as well. */
export function broadcastQuiesce(core: Core): void {
  sendHeartbeats(core, 0, true);
}

function sendHeartbeats(core: Core, readId: number, quiesce: boolean): void {
  const { log, rules } = core;
  for (const peer of core.tracker.peers) {
    if (peer.id === core.id) continue;
    // A replica ignores a heartbeat that commits more than it has, and only its response would correct `match`.
    const isInDoubt = peer.isLearner && peer.match < peer.addedIndex;
    const commit = isInDoubt ? 0 : rules.heartbeatCommit(peer.match, log.committed);
    core.send({
      type: MessageType.Heartbeat,
      from: core.id,
      to: peer.id,
      term: core.term,
      commit,
      readId,
      sentTick: core.now,
      quiesce: quiesce && peer.match === log.lastIndex,
    });
    peer.sentCommit = commit;
  }
}
