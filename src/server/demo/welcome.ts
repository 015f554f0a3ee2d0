import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { formatAddress, packageFolder, version } from '../../base/index.ts';
import type { Server } from '../server.ts';

/** What the demo prints when it is ready: its addresses, and five things to try. */
export function welcome({ advertised, webPort, postgresPort }: Server, folder: string): string {
  const bootstrap = formatAddress(advertised.host, advertised.port);
  const url = `http://${formatAddress(advertised.host, webPort!)}`;
  const sqlNote = hasDuckDb() ? '' : ' (the first query says how to install the engine)';
  return `
Chronik ${version()} runs a demo: a shop with orders, logs, tickets and customers.

  Console        ${url}
  Kafka clients  ${bootstrap}
  PostgreSQL     psql -h ${advertised.host} -p ${postgresPort}
  Log shippers   ${url}, as Elasticsearch or OpenTelemetry (docs/collect-logs.md)
  Data           ${folder}, until you stop the demo with Ctrl-C

In the browser:

  1. Watch orders arrive
     ${url}/#/topics/orders?start=live&columns=status,total,customer.name
  2. See a group fall behind, and within a minute the reason
     ${url}/#/groups/reports

In another terminal, after ${terminalSetup(bootstrap)}

  3. Search the logs for an outage
     chronik search logs SocketTimeoutException
  4. Sum up the orders with SQL${sqlNote}
     chronik sql "select customer.city, count(*) as orders, round(sum(total)) as revenue from orders group by all"
  5. Look up a customer who has moved
     chronik get customers 42 --history

`;
}

/** Names the address even if it is the default, because a saved context may point to another cluster. */
function terminalSetup(bootstrap: string): string {
  const bin = fileURLToPath(new URL('bin', packageFolder));
  if (process.platform === 'win32') return `replacing chronik with: node "${join(bin, 'chronik.cjs')}" -b ${bootstrap}`;
  return `this line:\n\n     export PATH="${bin.replace(/["$`\\]/g, '\\$&')}:$PATH" CHRONIK_BOOTSTRAP_SERVERS=${bootstrap}`;
}

function hasDuckDb(): boolean {
  try {
    import.meta.resolve('@duckdb/node-api');
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code?.endsWith('MODULE_NOT_FOUND')) return false;
    throw error;
  }
}
