import type { BrokerKind } from './broker.ts';

/** Settings by Kafka's names as `Broker` takes them: environment variables for Chronik, properties for Apache Kafka. */
export function settingsOf(
  kind: BrokerKind,
  settings: Readonly<Record<string, string>>,
): Readonly<Record<string, string>> {
  if (kind === 'kafka') return settings;
  return Object.fromEntries(
    Object.entries(settings).map(([name, value]) => [`CHRONIK_${name.toUpperCase().replaceAll(/[.-]/g, '_')}`, value]),
  );
}
