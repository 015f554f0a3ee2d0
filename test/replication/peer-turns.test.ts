import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PeerTurns } from '../../src/replication/flow/peer-turns.ts';

const PIECE = 300;

/** A used-up budget of four pieces, with groups that always have more to send. */
function usedUp() {
  const budget = { sizeBytes: 4 * PIECE, freeBytes: 0 };
  const deferred: (() => void)[] = [];
  const turns = new PeerTurns(2, { to: () => budget }, (callback) => deferred.push(callback));
  const sent: string[] = [];
  const send = (name: string): void => {
    sent.push(name);
    budget.freeBytes -= PIECE;
  };
  const live = (name: string): void => {
    const sender = {
      takeTurn() {
        while (turns.admit(sender) > 0) {
          turns.reserve(PIECE);
          send(name);
          turns.release(PIECE);
        }
      },
    };
    sender.takeTurn();
  };
  const old = (name: string): void =>
    turns.awaitOld({}, (room) => {
      send(name);
      room!.end(PIECE);
      old(name);
    });
  const grant = (pieces: number): string => {
    budget.freeBytes += pieces * PIECE;
    turns.wake();
    while (deferred.length > 0) deferred.shift()!();
    return sent.splice(0).join('');
  };
  return { turns, live, old, grant };
}

test('catching up leaves half of the budget to live entries', () => {
  const { live, old, grant } = usedUp();
  for (const name of 'XYZ') old(name);
  assert.equal(grant(4), 'XY');
  live('a');
  assert.equal(grant(0), 'aa');
});

test('groups take turns, and catching up gets a quarter of a budget that live entries could fill', () => {
  const { live, old, grant } = usedUp();
  for (const name of 'XY') old(name);
  for (const name of 'ab') live(name);
  assert.equal(Array.from({ length: 6 }, () => grant(2)).join(''), 'abaXbabYabaX');
});

test('reads that do not end leave half of the budget to live entries', () => {
  const { turns, live, grant } = usedUp();
  for (let group = 0; group < 9; group++) turns.awaitOld({}, () => {});
  grant(4);
  live('a');
  assert.equal(grant(0), 'aa');
  for (let round = 0; round < 9; round++) assert.equal(grant(2), 'aa');
});
