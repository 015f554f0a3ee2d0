import { type ChildProcess, fork } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Channel, type ChannelMessage, sendToChild, workerFile } from '../../base/index.ts';
import { memoryPlan } from '../../config/index.ts';
import { schemaMethods } from '../../schemas/index.ts';
import type { WebHost } from '../api/index.ts';
import { createMemoryWatch, EndRank, type MemoryExcess, processBytesMax, SMALL_HEAP } from '../duckdb/index.ts';
import { ENGINE_BYTES, type ToWriter, type WriterHost } from './writer-messages.ts';

const HEAP = '--max-old-space-size=512';
/** The initial size spares the full collections of a heap that is still growing. */
const FAST_HEAP = ['--initial-old-space-size=128'];
/** Makes glibc reuse more of the large buffers than the settings of the web process do. */
const MALLOC_SETTINGS = { MALLOC_TOP_PAD_: `${64 << 20}`, MALLOC_ARENA_MAX: '1' };
/** Allowance for the largest batch, decompressed and as rows. */
const RECORDS_BYTES = 512 * 1024 * 1024;
/** Characters kept of the error output, for the reason of a failure. */
const OUTPUT_MAX = 4_000;
/** Subfolder of the data folder; the system's folder for temporary files may be memory. */
const FOLDER = 'iceberg.tmp';

/** The child process that writes tables, from its start to its end. */
export class WriterProcess {
  /** Resolves with the reason when the process has ended. */
  readonly ended: Promise<string>;
  readonly #child: ChildProcess;

  constructor({ facts, ownNode, schemas, logger, config, shared }: WebHost) {
    // The initial heap and the allocator's settings trade memory for speed.
    const isSmall = memoryPlan(config).scale < 1;
    const folder = emptyFolder(facts.dataDir);
    const child = fork(fileURLToPath(workerFile('web/iceberg/writer')), [], {
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
      execArgv: ['--disable-warning=ExperimentalWarning', HEAP, ...(isSmall ? SMALL_HEAP : FAST_HEAP)],
      env: isSmall ? process.env : { ...MALLOC_SETTINGS, ...process.env },
    });
    this.#child = child;
    const send = (message: ToWriter): void => sendToChild(child, message);
    const methods: WriterHost = {
      ...schemaMethods(schemas),
      ask: ({ name, parameter }) => ownNode.ask(name, parameter as never),
      warn: ({ fields, message }) => logger.warn(fields, message),
    };
    const channel = new Channel(send, methods);
    child.on('message', (message: ChannelMessage) => channel.receive(message));
    let output = '';
    child.stderr?.on('data', (text: Buffer) => {
      output = (output + text).slice(-OUTPUT_MAX);
    });
    const { promise, resolve } = Promise.withResolvers<string>();
    const bytesMax = processBytesMax(ENGINE_BYTES) + RECORDS_BYTES;
    const watched = shared.get(createMemoryWatch).add(child, bytesMax, EndRank.TableWriter);
    child.on('error', (error) => resolve(error.message));
    child.once('close', (code, signal) => {
      const { excess } = watched;
      if (excess !== undefined) resolve(reasonOf(excess));
      else resolve(/^.*Error\b.*: .*/im.exec(output)?.[0] ?? signal ?? `exit code ${code}`);
    });
    this.ended = promise.finally(() => rmSync(folder, { recursive: true, force: true }));
    send({ kind: 'start', facts, folder });
  }

  async stop(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.ended;
  }
}

function reasonOf({ of, limitMegabytes }: MemoryExcess): string {
  return of === 'process'
    ? `it has needed more than ${limitMegabytes} MB of memory`
    : `the node's container or machine has nearly reached its memory limit of ${limitMegabytes} MB: raise that limit`;
}

function emptyFolder(dataDir: string | null): string {
  if (dataDir === null) return mkdtempSync(join(tmpdir(), 'chronik-iceberg-'));
  const folder = join(dataDir, FOLDER);
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, 0o700);
  return folder;
}
