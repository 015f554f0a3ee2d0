import { CopyButton, Section } from '../../components/index.ts';

/** Where programs connect. The console's own URL also holds behind a proxy. */
export function Addresses({ bootstrap, postgresPort }: { bootstrap: readonly string[]; postgresPort: number | null }) {
  const url = new URL('.', location.href).href.replace(/\/$/, '');
  const addresses = [
    ['Kafka clients', bootstrap.join(',')],
    ['Schema registry, and the Elasticsearch output of log shippers', url],
    ['Logs from OpenTelemetry', `${url}/v1/logs`],
    [
      'SQL from PostgreSQL clients',
      postgresPort && `psql -h ${location.hostname.replace(/[[\]]/g, '')} -p ${postgresPort}`,
    ],
  ] as const;
  return (
    <Section title="Addresses">
      <dl class="addresses">
        {addresses.map(([name, address]) => (
          <div key={name}>
            <dt>{name}</dt>
            {typeof address === 'string' ? (
              <dd>
                <code>{address}</code> <CopyButton text={address} />
              </dd>
            ) : (
              <dd>
                <span>
                  Off until the server starts with <code>postgres.port</code>
                </span>
              </dd>
            )}
          </div>
        ))}
      </dl>
      <p class="hint">
        The manual's page <code>docs/collect-logs.md</code> has a configuration for each shipper.
      </p>
    </Section>
  );
}
