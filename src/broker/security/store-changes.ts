import {
  ConfigError,
  canonicalName,
  type LiveConfig,
  listenerSettingName,
  STORE_SETTINGS,
} from '../../config/index.ts';
import { nodeListener, protocolOf, tlsOptions } from '../../security/index.ts';

/**
 * Says why the key and trust stores cannot be used that a broker would have with the dynamic settings `wanted`;
 * undefined if they can. `changed`: the names that the request sets.
 */
export function storeProblem(
  config: LiveConfig,
  wanted: ReadonlyMap<string, string>,
  changed: readonly string[],
): string | undefined {
  const listeners = config.list('listeners').map((each) => each.split(':')[0]!);
  const candidate = config.withBrokerSettings(wanted);
  const names = changed.filter((name) => name.startsWith('listener.name.'));
  if (names.length === 0) return undefined;
  const encrypted = [...listeners, nodeListener(config), 'METRICS'].filter((each) =>
    protocolOf(config, each).endsWith('SSL'),
  );
  const affected = new Set<string>();
  for (const name of names) {
    const isOf = (listener: string): boolean =>
      STORE_SETTINGS.some((each) => listenerSettingName(listener, each) === canonicalName(name));
    const listener = encrypted.find(isOf);
    if (listener !== undefined) affected.add(listener);
    else if (wanted.has(name))
      return `Cannot set ${name}: the encrypted listeners are ${encrypted.join(', ') || 'none'}.`;
  }
  try {
    for (const listener of affected) tlsOptions(candidate, listener);
    return undefined;
  } catch (error) {
    if (error instanceof ConfigError) return error.message;
    throw error;
  }
}
