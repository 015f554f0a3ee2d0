import { ConfigError, parseBootstrap, splitList } from '../../config/index.ts';
import { UsageError } from '../failure.ts';

const DEFAULT_PORT = 9092;

/** Parses the addresses of `--bootstrap`. `label` names their origin in error messages. */
export function bootstrapBrokers(
  { bootstrap }: { readonly bootstrap: string },
  label = '--bootstrap',
): { host: string; port: number }[] {
  const addresses = splitList(bootstrap);
  if (addresses.length === 0) throw new UsageError(`${label} names no broker: it must be HOST:PORT`);
  return refusedAsUsage(() => addresses.map((address) => parseBootstrap(address, label, DEFAULT_PORT)));
}

/** Runs `parse`, and converts a ConfigError to a UsageError. */
export function refusedAsUsage<Value>(parse: () => Value): Value {
  try {
    return parse();
  } catch (error) {
    if (error instanceof ConfigError) throw new UsageError(error.message);
    throw error;
  }
}
