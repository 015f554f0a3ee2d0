import { existsSync, mkdirSync } from 'node:fs';
import { connect } from 'node:net';
import { setPriority } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePort } from '../free-port.ts';
import { cacheRoot } from './paths.ts';
import { S3Proxy } from './s3-proxy.ts';
import { ServerProcess } from './server-process.ts';
import { temporaryDirectory } from './temporary.ts';

const START_MS_MAX = 60_000;
const KEYS = { access: 'compat', secret: 'compat-secret' };

export interface S3ServerOptions {
  /** Where the objects are, as plain files. Default: a temporary folder. */
  readonly directory?: string;
  readonly bucket?: string;
  /** Of the process, 0 to 19, so that it takes no time from what is measured. */
  readonly niceness?: number;
}

/** Starts a real S3 server (versitygw, which `compat/setup.sh s3` installs) with an empty bucket, on 127.0.0.1. */
export async function startS3(options: S3ServerOptions = {}): Promise<S3Server> {
  const server = new S3Server(await freePort(), options);
  await server.launch();
  return server;
}

/** A bucket that can be killed and started again. */
export class S3Server {
  readonly endpoint: string;
  readonly bucket: string;
  /** The bucket's folder. */
  readonly folder: string;
  readonly keys = { accessKeyId: KEYS.access, secretAccessKey: KEYS.secret };
  readonly #port: number;
  readonly #directory: string;
  readonly #niceness: number;
  readonly #process: ServerProcess;
  readonly #remove: () => void;
  readonly #proxies: S3Proxy[] = [];

  constructor(port: number, { directory, bucket = 'chronik', niceness = 0 }: S3ServerOptions) {
    const temporary = directory === undefined ? temporaryDirectory('s3') : undefined;
    this.#directory = directory ?? temporary!.path;
    this.#remove = temporary?.remove ?? (() => {});
    this.#port = port;
    this.#niceness = niceness;
    this.endpoint = `http://127.0.0.1:${port}`;
    this.bucket = bucket;
    this.folder = join(this.#directory, 'buckets', bucket);
    mkdirSync(this.folder, { recursive: true });
    this.#process = new ServerProcess(join(this.#directory, 's3-server.log'));
  }

  /** What a node needs, by the names of settings. */
  get settings(): Readonly<Record<string, string>> {
    return settingsFor(this.bucket, this.endpoint);
  }

  /** Starts the process again, at the same address. Returns when it accepts connections. */
  async launch(): Promise<void> {
    const program = join(cacheRoot, 'bin', 'versitygw');
    if (!existsSync(program)) throw new Error('there is no S3 server: run compat/setup.sh s3');
    this.#process.spawn({
      program,
      parameters: [
        '--port',
        `127.0.0.1:${this.#port}`,
        '--quiet',
        '--keep-alive',
        'posix',
        join(this.#directory, 'buckets'),
      ],
      environment: { ROOT_ACCESS_KEY: KEYS.access, ROOT_SECRET_KEY: KEYS.secret },
    });
    if (this.#niceness !== 0 && this.#process.pid !== 0) setPriority(this.#process.pid, this.#niceness);
    for (const endMs = performance.now() + START_MS_MAX; !(await accepts(this.#port)); await sleep(50)) {
      if (!this.#process.running || performance.now() > endMs)
        throw new Error(`the S3 server did not start:\n${this.#process.logTail()}`);
    }
  }

  /** A second address of the bucket, which fails as a test wants. Ends with the server. */
  async proxy(): Promise<S3Proxy & { readonly settings: Readonly<Record<string, string>> }> {
    const proxy = await S3Proxy.start(this.endpoint);
    this.#proxies.push(proxy);
    return Object.assign(proxy, { settings: settingsFor(this.bucket, proxy.endpoint) });
  }

  /** kill -9. */
  async kill(): Promise<void> {
    await this.#process.kill();
  }

  /** Lets clients wait: the process is suspended with its connections open. */
  pause(): void {
    this.#process.pause();
  }

  resume(): void {
    this.#process.resume();
  }

  /** Ends the process and its proxies, and deletes a temporary folder. */
  async stop(): Promise<void> {
    for (const proxy of this.#proxies) await proxy.stop();
    await this.#process.stop();
    this.#remove();
  }
}

function settingsFor(bucket: string, endpoint: string): Readonly<Record<string, string>> {
  return {
    'remote.log.storage.system.enable': 'true',
    'object.store.url': `s3://${bucket}`,
    's3.endpoint': endpoint,
    's3.access.key': KEYS.access,
    's3.secret.key': KEYS.secret,
  };
}

function accepts(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host: '127.0.0.1', port });
    socket.once('connect', () => resolve(true));
    socket.once('error', () => resolve(false));
    socket.once('close', () => resolve(false));
    socket.once('connect', () => socket.destroy());
  });
}
