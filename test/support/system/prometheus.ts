import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePort } from '../free-port.ts';
import { ServerProcess } from './server-process.ts';

const INTERVAL = '2s';

interface Alert {
  readonly state: 'pending' | 'firing';
  readonly labels: { readonly alertname: string };
  readonly annotations: { readonly summary: string; readonly runbook_url: string };
}

/** Starts a Prometheus that scrapes `targets` and evaluates the rules in a file. Does not wait until it listens. */
export async function startPrometheus(folder: string, targets: readonly string[], rules: string) {
  const address = `127.0.0.1:${await freePort()}`;
  const file = join(folder, 'prometheus.yaml');
  const config = {
    global: { scrape_interval: INTERVAL, evaluation_interval: INTERVAL },
    // The rules must work with any name of the job.
    scrape_configs: [{ job_name: 'brokers', static_configs: [{ targets }] }],
    rule_files: [rules],
  };
  // JSON is YAML.
  writeFileSync(file, JSON.stringify(config));
  const server = new ServerProcess(join(folder, 'prometheus.log'));
  const parameters = [
    `--config.file=${file}`,
    `--storage.tsdb.path=${join(folder, 'prometheus')}`,
    `--web.listen-address=${address}`,
  ];
  server.spawn({ program: 'prometheus', parameters, environment: {} });
  const get = async <Data>(path: string): Promise<Data> => {
    const response = await fetch(`http://${address}/api/v1/${path}`);
    const { error, data } = (await response.json()) as { error?: string; data?: Data };
    if (data === undefined) throw new Error(`${error}: ${decodeURIComponent(path)}`);
    return data;
  };
  type Series = { readonly metric: Readonly<Record<string, string>> };
  return {
    query: async (expr: string) => (await get<{ result: Series[] }>(`query?query=${encodeURIComponent(expr)}`)).result,
    firing: async () => (await get<{ alerts: Alert[] }>('alerts')).alerts.filter(({ state }) => state === 'firing'),
    stop: () => server.kill(),
  };
}
