import { BufferPool, freeMemory } from '../../src/base/index.ts';

/**
 * Holds buffers of every size and never reuses them. A released buffer becomes empty, which exposes code that still
 * reads it.
 */
export class StrictBufferPool extends BufferPool {
  override holds(sizeBytes: number): boolean {
    return sizeBytes > 0;
  }

  override acquire(sizeBytes: number): Buffer {
    return Buffer.allocUnsafeSlow(sizeBytes);
  }

  override release(buffer: Buffer): void {
    freeMemory(buffer);
  }
}
