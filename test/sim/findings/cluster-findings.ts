import type { Edit, Finding } from './finding.ts';

const edit = (file: string, from: string, to = ''): Edit => ({ file: `src/${file}`, from, to });

export const clusterFindings: readonly Finding[] = [
  {
    name: 'a log that is not opened yet has the default retention',
    bug: 'a restart on a nearly full disk empties a topic that keeps its records for ever',
    isCritical: true,
    layer: 'cluster',
    firstSeed: 3,
    edits: [
      edit(
        'log/periodic-tasks.ts',
        'return settings !== undefined;',
        'return settings !== undefined || !this.#options.isOpened(log);',
      ),
    ],
  },
  {
    name: 'a replica misses a default that changes while it is opened',
    bug: 'a returning node reports the new retention, and deletes by the old one',
    isCritical: true,
    layer: 'cluster',
    firstSeed: 10,
    edits: [
      edit(
        'cluster/replicas/replica-reconciler.ts',
        'if (settingsChanges !== this.#settingsChanges) this.#applySettings(topic.name);',
      ),
      edit('log/periodic-tasks.ts', 'if (settings !== undefined) log.updateSettings(settings);'),
    ],
  },
  {
    name: 'retention uses outdated metadata',
    bug: 'a node that was away deletes records whose retention has been raised',
    layer: 'cluster',
    firstSeed: 107,
    edits: [edit('cluster/replicas/current-settings.ts', 'await this.#findObstacle();', 'undefined;')],
  },
  {
    name: 'retention goes by the clock of the leader',
    bug: 'one clock that is ahead deletes fresh records on all replicas',
    layer: 'cluster',
    firstSeed: 12,
    edits: [edit('log/periodic-tasks.ts', 'trustsOwnClock ? startMs : confirmedMs()', 'startMs')],
  },
  {
    name: 'the offsets of lost cached records are used again',
    bug: 'after a crash with write.caching, a group skips records that are synced',
    layer: 'cluster',
    firstSeed: 7,
    edits: [edit('raft/election.ts', 'mayHaveLostEntries(core) ?', 'false ?')],
  },
  {
    name: 'scrubbing takes a needed replica offline',
    bug: 'a flipped bit in old records stops a partition while another node is down',
    layer: 'cluster',
    firstSeed: 162,
    edits: [
      edit(
        'replication/damaged-replicas.ts',
        'if (clock.monotonicMs() >= attempts.nextMs)',
        'replica.log.damage.giveUp(); if (false)',
      ),
    ],
  },
  {
    name: 'a copy is slower than producers and retention',
    bug: 'a busy partition never finishes its move',
    layer: 'cluster',
    firstSeed: 6,
    edits: [
      edit('replication/snapshots/snapshot-fetches.ts', 'await this.#takeGrowth(fetch, request.length)', '0'),
      edit('replication/snapshots/snapshot-offers.ts', 'this.#options.catchUps.begin(group, from, content.index);'),
    ],
  },
  {
    name: 'a move drops a healthy replica for a lost one',
    bug: 'the whole copy runs with a replica less',
    layer: 'cluster',
    firstSeed: 61,
    edits: [edit('metadata/assignment.ts', 'target?.some((node) => lost.includes(node)) === true', 'false')],
  },
  {
    name: 'a refused snapshot stays pinned',
    bug: 'one full disk stops the retention of its leader',
    layer: 'cluster',
    firstSeed: 85,
    edits: [
      edit(
        'replication/snapshots/snapshot-fetches.ts',
        'if (lacksRoom) after(NO_ROOM_PAUSE_MS, end);',
        'if (lacksRoom) await new Promise<void>((resolve) => after(NO_ROOM_PAUSE_MS, resolve)).then(end);',
      ),
      edit('replication/snapshots/snapshot-fetches.ts', 'await deleteExpired(group, install).catch(() => {})', '0'),
      edit('replication/snapshots/snapshot-offers.ts', 'if (readers.size === 0) this.forget(group);'),
      edit('replication/snapshots/snapshot-offers.ts', 'offer.content.index >= log.firstIndex - 1 &&'),
    ],
  },
  {
    name: 'a former data folder is not taken back',
    bug: 'after one start without its volume, the partitions of a node stay offline',
    layer: 'cluster',
    firstSeed: 6,
    edits: [edit('metadata/former-folders.ts', 'if (changes.size === 0) return [];', 'return [];')],
  },
  {
    name: 'a folder without checkpoints counts as new',
    bug: 'a start that is refused first erases all segments',
    layer: 'cluster',
    firstSeed: 71,
    edits: [edit('log/checkpoint/open-checkpoint.ts', 'await findSegmentFolder(disk);', 'undefined;')],
  },
  {
    name: 'a segment needs its .entries files',
    bug: 'after a loss of these files, replicas with intact records go offline',
    layer: 'cluster',
    firstSeed: 3,
    edits: [
      edit(
        'log/segment-access.ts',
        'this.#segments.giveUpEntries(segment);',
        "this.#entryLog.fail(new LogError('damaged', 'both .entries files are missing or damaged'));",
      ),
    ],
  },
  {
    name: 'each partition sends without regard to the others',
    bug: 'a node that catches up takes all that it has missed into memory',
    layer: 'cluster',
    firstSeed: 30,
    edits: [edit('replication/flow/node-flow.ts', 'topic !== this.#options.exemptTopic', 'false')],
  },
  {
    name: 'each heartbeat repeats the entries of a probe',
    bug: 'a node with a slow disk is sent what it has missed many times',
    layer: 'cluster',
    firstSeed: 130,
    edits: [edit('raft/progress.ts', ' && !this.#probesAreEmpty')],
  },
  {
    name: 'a full network counts as broken',
    bug: 'without any failure, a forced transfer deletes records of acks=1',
    layer: 'cluster',
    firstSeed: 57,
    edits: [edit('replication/members/replica-set.ts', 'transport?.peer(id).isDataBlocked !== true', 'false')],
  },
  {
    name: 'only the write-ahead log is watched',
    bug: 'with wal.dir, a leader whose data disk hangs keeps its partitions and takes no records',
    layer: 'cluster',
    firstSeed: 261,
    edits: [edit('log/manager.ts', ', this.#pending.oldest]', ']')],
  },
];
