import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { BufferPool } from '../../src/base/index.ts';
import { FrameAssembler } from '../../src/broker/network/frame-assembler.ts';
import { RequestMemory } from '../../src/broker/network/request-memory.ts';
import { InvalidRequest } from '../../src/broker/requests/invalid-request.ts';
import { fc } from '../support/fast-check.ts';

const MEBIBYTE = 1024 * 1024;

function assembler(frameBytesMax = 100 * MEBIBYTE, memory = new RequestMemory(256 * MEBIBYTE, new BufferPool())) {
  const frames: Buffer[] = [];
  return {
    frames,
    memory,
    assembler: new FrameAssembler(
      memory,
      () => 8,
      () => frameBytesMax,
      (frame) => frames.push(frame),
    ),
  };
}

function framed(body: Buffer): Buffer {
  const size = Buffer.alloc(4);
  size.writeInt32BE(body.length);
  return Buffer.concat([size, body]);
}

/** Feeds bytes like a socket: into the target if there is one, otherwise into a shared buffer that is reused. */
function feed(into: FrameAssembler, bytes: Buffer, pieceSizes: readonly number[]): void {
  const shared = Buffer.alloc(4096);
  let at = 0;
  for (let i = 0; at < bytes.length; i++) {
    const wanted = pieceSizes.length === 0 ? shared.length : pieceSizes[i % pieceSizes.length]!;
    const target = into.target() ?? shared;
    const length = Math.min(wanted, target.length, bytes.length - at);
    bytes.copy(target, 0, at, at + length);
    into.accept(target, length);
    at += length;
  }
  shared.fill(0xee);
}

describe('the frame assembler', () => {
  test('frames arrive complete and unchanged, however the bytes are split', async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.integer({ min: 8, max: 200_000 }), { minLength: 1, maxLength: 6 }),
        fc.array(fc.integer({ min: 1, max: 5000 }), { minLength: 1, maxLength: 5 }),
        (sizes, pieces) => {
          const bodies = sizes.map((size, i) => Buffer.alloc(size, i + 1));
          const { assembler: subject, frames, memory } = assembler();
          feed(subject, Buffer.concat(bodies.map(framed)), pieces);
          assert.equal(frames.length, bodies.length);
          for (const [i, frame] of frames.entries()) assert.ok(frame.equals(bodies[i]!));
          assert.equal(memory.usedBytes, 0);
        },
      ),
      { numRuns: 60 },
    );
  });

  test('frames of one read are independent of the read buffer', () => {
    const { assembler: subject, frames } = assembler();
    const bytes = Buffer.concat([framed(Buffer.alloc(20, 1)), framed(Buffer.alloc(30, 2))]);
    subject.accept(bytes, bytes.length);
    bytes.fill(0);
    assert.deepEqual(frames, [Buffer.alloc(20, 1), Buffer.alloc(30, 2)]);
  });

  test('an invalid size is rejected before anything is allocated', () => {
    for (const size of [-1, -2_147_483_648, 0, 7, 1001, 2_147_483_647]) {
      const { assembler: subject, memory } = assembler(1000);
      const bytes = Buffer.alloc(4);
      bytes.writeInt32BE(size);
      assert.throws(() => subject.accept(bytes, 4), InvalidRequest);
      assert.equal(memory.usedBytes, 0);
    }
  });

  test('memory is claimed for received bytes, not for the announced size', () => {
    const { assembler: subject, memory } = assembler();
    const head = Buffer.alloc(14);
    head.writeInt32BE(100 * MEBIBYTE);
    subject.accept(head, head.length);
    assert.ok(memory.usedBytes <= 64 * 1024, `${memory.usedBytes} bytes are held for 10`);
    subject.discard();
    assert.equal(memory.usedBytes, 0);
  });

  test('the buffer of a large frame grows up to its size', () => {
    const size = 20 * MEBIBYTE;
    const { assembler: subject, frames, memory } = assembler();
    const body = Buffer.alloc(size);
    for (let at = 0; at < size; at += 4096) body.writeInt32BE(at, at);
    feed(subject, framed(body), []);
    assert.ok(frames[0]!.equals(body));
    assert.equal(frames[0]!.buffer.byteLength, size);
    assert.equal(memory.usedBytes, 0);
  });

  test('Produce requests share slabs only with each other', () => {
    const { assembler: subject, frames } = assembler();
    const produce = Buffer.alloc(40);
    const fetch = Buffer.alloc(40);
    fetch.writeInt16BE(1);
    const bytes = Buffer.concat([produce, fetch, produce, fetch].map(framed));
    subject.accept(bytes, bytes.length);
    assert.equal(frames[0]!.buffer, frames[2]!.buffer);
    assert.equal(frames[1]!.buffer, frames[3]!.buffer);
    assert.notEqual(frames[0]!.buffer, frames[1]!.buffer);
  });
});

test('a connection that waits for request memory is read again when the limit is raised', () => {
  const memory = new RequestMemory(100, new BufferPool());
  let resumed = 0;
  memory.claimAssembling(150);
  memory.stall({ resumeReading: () => resumed++ });
  memory.bytesMax = 150;
  assert.equal(resumed, 0);
  memory.bytesMax = 200;
  assert.equal(resumed, 1);
});
