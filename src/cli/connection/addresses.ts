import { ConfigError, parseBootstrap, splitList } from '../../config/index.ts';
import { UsageError } from '../failure.ts';

const DEFAULT_PORT = 9092;

/** The brokers that `--bootstrap` names, to be asked in turn. `label` names another origin in errors. */
export function bootstrapBrokers(
  { bootstrap }: { readonly bootstrap: string },
  label = '--bootstrap',
): { host: string; port: number }[] {
  const addresses = splitList(bootstrap);
  if (addresses.length === 0) throw new UsageError(`${label} names no broker: it must be HOST:PORT`);
  return refusedAsUsage(() => addresses.map((address) => parseBootstrap(address, label, DEFAULT_PORT)));
}

/** Runs `parse`; what the configuration's parser refuses is a mistake of the command line here. */
export function refusedAsUsage<Value>(parse: () => Value): Value {
  try {
    return parse();
  } catch (error) {
    if (error instanceof ConfigError) throw new UsageError(error.message);
    throw error;
  }
}
