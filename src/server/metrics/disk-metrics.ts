import { type DiskStatus, isRefusingRecords, type MetricFamily } from '../../base/index.ts';
import type { LogManager } from '../../log/index.ts';

/** Metrics of the disks with the data folder and `wal.dir`. They are missing where a size is unknown, as in memory. */
export function diskFamilies(logs: LogManager): readonly MetricFamily[] {
  const { space } = logs;
  const gauge = (name: string, help: string, valueIn: (status: DiskStatus) => number | null): MetricFamily => ({
    name: `chronik_disk_${name}`,
    help,
    type: 'gauge',
    collect: () => {
      const status = space.status();
      const value = status === undefined ? null : valueIn(status);
      return value === null ? [] : [{ labels: {}, value }];
    },
  });
  return [
    gauge('free_bytes', 'Room on the disk with the data folder.', ({ freeBytes }) => freeBytes),
    gauge('size_bytes', 'Size of the disk with the data folder.', ({ totalBytes }) => totalBytes),
    gauge('reserve_bytes', 'Free space that producers cannot use.', ({ reserveBytes }) => reserveBytes),
    gauge('reserve_reached', '1 while the node accepts no records from producers for lack of space.', ({ state }) =>
      Number(isRefusingRecords(state)),
    ),
    gauge(
      'time_left_seconds',
      'Time until the reserve is reached at the current rate; missing if the free space is not shrinking.',
      ({ timeLeftMs }) => (timeLeftMs === null ? null : timeLeftMs / 1000),
    ),
    {
      name: 'chronik_disk_wal_free_bytes',
      help: 'Room on the disk with wal.dir; missing without that setting.',
      type: 'gauge',
      collect: () => (logs.walDiskSize === undefined ? [] : [{ labels: {}, value: logs.walDiskSize.freeBytes }]),
    },
    {
      name: 'chronik_disk_topic_growth_bytes_per_second',
      help: 'Growth of the five topics that grow fastest on this disk.',
      type: 'gauge',
      collect: () =>
        (space.status()?.topics ?? [])
          .filter(({ bytesPerSecond }) => bytesPerSecond > 0)
          .map(({ topic, bytesPerSecond }) => ({ labels: { topic }, value: bytesPerSecond })),
    },
  ];
}

export function damageFamilies({ damage }: LogManager): readonly MetricFamily[] {
  return [
    {
      name: 'chronik_damage_found_total',
      help: 'Replicas in which damage was found.',
      type: 'counter',
      collect: () => [{ labels: {}, value: damage.foundCount }],
    },
    {
      name: 'chronik_damaged_replicas',
      help: 'Replicas with damage that is not repaired yet.',
      type: 'gauge',
      collect: () => [{ labels: {}, value: damage.list().filter(({ state }) => state !== 'repaired').length }],
    },
  ];
}
