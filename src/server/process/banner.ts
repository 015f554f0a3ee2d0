import { join } from 'node:path';
import { formatAddress, version } from '../../base/index.ts';
import type { Server } from '../server.ts';
import { accessSummary } from './access-summary.ts';

interface BannerOptions {
  readonly dataDir: string;
  /** Time from the start of the process until the server is ready. */
  readonly startMs: number;
  readonly color: boolean;
  /** The folder named by the setting `secure`. */
  readonly secureFolder?: string | undefined;
}

/** The message for people at the start: what runs, where, and how to connect. */
export function banner(server: Server, options: BannerOptions): string {
  const { advertised, httpPort, webPort, isWebEncrypted, isHttpEncrypted, nodeId, clusterId } = server;
  const bold = (text: string): string => (options.color ? `\u001b[1m${text}\u001b[0m` : text);
  const bootstrap = formatAddress(advertised.host, advertised.port);
  const secure = options.secureFolder;
  const rows = [
    ['Kafka clients', bootstrap],
    ['Console', webPort === undefined ? 'off' : `${isWebEncrypted ? 'https' : 'http'}://localhost:${webPort}`],
    ...(server.postgresPort === undefined ? [] : [['SQL', `psql -h localhost -p ${server.postgresPort}`]]),
    ['Data', options.dataDir],
    [
      'Metrics',
      httpPort === undefined ? 'off' : `${isHttpEncrypted ? 'https' : 'http'}://localhost:${httpPort}/metrics`,
    ],
    ...(secure === undefined
      ? []
      : [
          ['Administrators', `chronik --command-config ${join(secure, 'admin.properties')} -b ${bootstrap} topic list`],
        ]),
    ['Try', `kcat ${secure === undefined ? '' : `-F ${join(secure, 'admin.kcat')} `}-b ${bootstrap} -L`],
    ['Stop', 'Ctrl-C'],
    ['Access', accessSummary(server).join(`\n${' '.repeat(17)}`)],
  ];
  const title = `${bold(`Chronik ${version()}`)}, node ${nodeId} of cluster ${clusterId}, ready in ${Math.round(options.startMs)} ms`;
  return `\n${title}\n\n${rows.map(([name, value]) => `  ${name!.padEnd(15)}${value}\n`).join('')}\n`;
}
