/** rsyslog, syslog-ng and the Collector, as `compat/setup.sh shippers` has installed them. Each reads lines from a port of its own. */
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { machine } from 'node:os';
import { join } from 'node:path';
import { freePort } from '../../../test/support/free-port.ts';
import { expect, until } from '../../../test/support/system/expect.ts';
import { cacheRoot, repositoryRoot } from '../../../test/support/system/paths.ts';
import { ServerProcess } from '../../../test/support/system/server-process.ts';

export const TOOLS = join(cacheRoot, 'shippers');
const LIBRARIES = join(TOOLS, `usr/lib/${machine()}-linux-gnu`);
const environment = {
  LD_LIBRARY_PATH: [LIBRARIES, join(TOOLS, `lib/${machine()}-linux-gnu`), join(TOOLS, 'usr/lib/syslog-ng')].join(':'),
};

/** The configuration in the guide that begins with `start`, for another port. */
export function fromGuide(start: string, port: string): string {
  const blocks = readFileSync(join(repositoryRoot, 'docs/collect-logs.md'), 'utf8').split(/```\w*\n/);
  const block = blocks.find((each) => each.startsWith(start));
  expect(block !== undefined, `the guide has no block that begins with ${start}`);
  return block.replaceAll('localhost', '127.0.0.1').replaceAll('11092', port);
}

export class Daemon extends ServerProcess {
  port = 0;
  #socket: Socket | undefined;

  static async rsyslog(folder: string, output: string): Promise<Daemon> {
    return Daemon.#start(folder, 'rsyslogd', (port, file) => ({
      config: `module(load="imtcp")\ninput(type="imtcp" address="127.0.0.1" port="${port}")\n${output}`,
      parameters: ['-n', '-f', file, '-i', join(folder, 'pid'), '-M', join(LIBRARIES, 'rsyslog')],
    }));
  }

  static async syslogNg(folder: string, output: string): Promise<Daemon> {
    const include = join(TOOLS, 'usr/share/syslog-ng/include/scl/elasticsearch/elastic-http.conf');
    const state = ['persist-file', 'pidfile', 'control'].map((name) => `--${name}=${join(folder, name)}`);
    return Daemon.#start(folder, 'syslog-ng', (port, file) => ({
      config: `@version: 3.38\n@include "${include}"\nsource s_src { network(ip("127.0.0.1") port(${port})); };\n${output}`,
      parameters: ['-F', '-e', '--no-caps', '-f', file, `--module-path=${TOOLS}/usr/lib/syslog-ng/3.38`, ...state],
    }));
  }

  /** Takes OTLP over HTTP, and sends it to all exporters. */
  static async collector(folder: string, exporters: string): Promise<Daemon> {
    const names = Array.from(exporters.matchAll(/^ {2}(\w+):/gm), ([, name]) => name);
    const service = {
      telemetry: { metrics: { level: 'none' } },
      pipelines: { logs: { receivers: ['otlp'], exporters: names } },
    };
    return Daemon.#start(folder, 'otelcol', (port, file) => ({
      config: `receivers: {otlp: {protocols: {http: {endpoint: "127.0.0.1:${port}"}}}}\n${exporters}service: ${JSON.stringify(service)}\n`,
      parameters: ['--config', `file:${file}`],
    }));
  }

  static async #start(
    folder: string,
    program: string,
    plan: (port: number, file: string) => { readonly config: string; readonly parameters: readonly string[] },
  ): Promise<Daemon> {
    mkdirSync(folder);
    const [port, file] = [await freePort(), join(folder, 'config')];
    const { config, parameters } = plan(port, file);
    writeFileSync(file, config);
    const daemon = new Daemon(join(folder, 'log'));
    daemon.port = port;
    daemon.spawn({ program: join(TOOLS, 'usr/sbin', program), parameters: [...parameters], environment });
    await until(20_000, `${program} listens`, () => {
      expect(daemon.running, `${program} has ended: ${daemon.logTail()}`);
      daemon.#socket = connect(port, '127.0.0.1').unref();
      return once(daemon.#socket, 'connect').then(
        () => true,
        () => false,
      );
    }).catch((error: unknown) => daemon.kill().then(() => Promise.reject(error)));
    daemon.#socket!.on('error', () => undefined);
    return daemon;
  }

  write(message: string): void {
    this.#socket!.write(`<14>Jan  5 12:00:00 web shop: ${message}\n`);
  }
}
