import { statfs } from 'node:fs';
import type { MetricFamily, MetricSample } from '../../base/index.ts';

/**
 * Size and free space of the data disk. A scrape returns the values measured at the previous scrape, so that an
 * unresponsive disk does not block it.
 */
export function diskFamilies(folder: string): readonly MetricFamily[] {
  let disk: { readonly totalBytes: number; readonly freeBytes: number } | undefined;
  const look = (): void =>
    statfs(folder, (error, { blocks, bavail, bsize } = { blocks: 0, bavail: 0, bsize: 0 } as never) => {
      disk = error === null && blocks > 0 ? { totalBytes: blocks * bsize, freeBytes: bavail * bsize } : undefined;
    });
  look();
  const samples = (value: number | undefined): MetricSample[] => (value === undefined ? [] : [{ labels: {}, value }]);
  return [
    {
      name: 'chronik_disk_free_bytes',
      help: 'Room on the disk with the data folder.',
      type: 'gauge',
      collect: () => {
        look();
        return samples(disk?.freeBytes);
      },
    },
    {
      name: 'chronik_disk_size_bytes',
      help: 'Size of the disk with the data folder.',
      type: 'gauge',
      collect: () => samples(disk?.totalBytes),
    },
  ];
}
