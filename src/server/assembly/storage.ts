import type { Disk, LogManager } from '../../log/index.ts';
import { type Metadata, SCALE_LEVEL } from '../../metadata/index.ts';
import { withOwnerAdvice } from '../node/folder-owner.ts';
import { openFilesMax } from '../node/open-files.ts';
import { openDisk, openLogs } from '../node/storage.ts';
import type { Tiering } from '../node/tiering.ts';
import { openTiering } from '../node/tiering.ts';
import { openWalDisk } from '../node/wal-dir.ts';
import type { NodeContext } from './context.ts';

export interface StoragePart {
  readonly disk: Disk;
  /** Undefined if the data is not in a folder of this machine. */
  readonly dataDir: string | undefined;
  readonly logs: LogManager;
  /** Undefined without an object store. */
  readonly tiering: Tiering | undefined;
  /** The metadata is itself stored in a log, so the logs use the format of release 0.4 until this is called. */
  useFeaturesOf(metadata: Pick<Metadata, 'featureLevel' | 'onChange'>): void;
}

/** Opens the data folder and the object store, and recovers the logs. */
export function openStorage(context: NodeContext): Promise<StoragePart> {
  const { options, config } = context;
  return openFolders(context).catch((error: unknown) => {
    const folders = [options.dataDir, config.string('wal.dir')].filter((folder) => folder !== '');
    throw withOwnerAdvice(error, folders, config.boolean('container'));
  });
}

async function openFolders(context: NodeContext): Promise<StoragePart> {
  const { options, dependencies, config, clock, random, buffers, codecs, loggerOf, disposers, limits } = context;
  const { onFatal, defer } = dependencies;
  const disk =
    dependencies.disk ?? (await openDisk(options.dataDir, dependencies.inMemory === true, dependencies.logger));
  const dataDir = dependencies.disk === undefined && disk.persistent ? options.dataDir : undefined;
  const walDisk = await openWalDisk(config.string('wal.dir'), dataDir, dependencies.logger);
  const tiering = await openTiering({
    ...dependencies,
    config,
    clock,
    random,
    logger: loggerOf('tiering'),
    dataDir,
    limits,
  });
  if (tiering !== undefined) disposers.defer(() => tiering.close());
  let features = { featureLevel: 0 };
  const logs = await openLogs(disk, config, {
    logger: loggerOf('log'),
    clock: context.time.forStamps,
    hasPeers: options.mode !== 'standalone',
    random,
    buffers,
    codecs,
    limits,
    onFatal,
    walDisk: walDisk ?? disk,
    ...dependencies.walFolders,
    ...(dataDir === undefined ? {} : { openFilesMax: openFilesMax(config.loops) }),
    openRemote: tiering?.openRemote,
    commitsLogStart: () => features.featureLevel >= SCALE_LEVEL,
    ...(defer === undefined ? {} : { defer }),
  });
  disposers.defer(() => logs.close());
  return {
    disk,
    dataDir,
    logs,
    tiering,
    useFeaturesOf(metadata) {
      features = metadata;
      const follow = (): void => {
        if (metadata.featureLevel < SCALE_LEVEL) return;
        logs.excludeRelease5().catch((err: unknown) => loggerOf('log').debug({ err }, 'cannot raise the format now'));
      };
      disposers.defer(
        metadata.onChange(({ kind }) => {
          if (kind === 'brokers-changed' || kind === 'replaced') follow();
        }),
      );
      follow();
    },
  };
}
