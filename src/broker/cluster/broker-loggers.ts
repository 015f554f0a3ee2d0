import { isLogLevel, type LogLevel, ROOT_LOGGER } from '../../base/index.ts';
import { ConfigSource, type DescribedConfig } from '../../config/index.ts';
import { ApiError } from '../../metadata/index.ts';
import { ErrorCode, type IncrementalAlterConfigsRequestAlterableConfig } from '../../protocol/index.ts';
import type { BrokerServices } from '../types.ts';

const LEVEL_NAMES = 'DEBUG, ERROR, FATAL, INFO, TRACE, WARN';
/** AlterConfigOp.OpType. */
const SET = 0;
const DELETE = 1;

/** Describes the loggers of this node and their levels, as configs of a resource of type BROKER_LOGGER. */
export function describeLoggers({ logLevels }: BrokerServices): readonly DescribedConfig[] {
  return [...logLevels.all()].map(([name, level]) => ({
    name,
    value: level,
    readOnly: false,
    source: ConfigSource.DynamicBrokerLogger,
    sensitive: false,
    synonyms: [],
    type: 0,
    documentation: 'The lowest level that this logger writes. A change lasts until the node stops.',
  }));
}

/**
 * Changes log levels of this node until it stops: all of them or, if one is invalid, none. Throws Kafka's ApiError
 * (KIP-412).
 */
export function alterLoggers(
  { nodeId, logLevels, logger, audit }: BrokerServices,
  changes: readonly IncrementalAlterConfigsRequestAlterableConfig[],
  validateOnly: boolean,
): void {
  const levels = changes.map((change) => ({ name: change.name, level: levelOf(change) }));
  for (const { name } of levels) {
    if (!logLevels.has(name)) throw new ApiError(ErrorCode.INVALID_CONFIG, `Logger ${name} does not exist!`);
  }
  if (validateOnly) return;
  // Logged before the change, because the new levels might suppress this line.
  for (const { name, level } of levels)
    logger.warn({ logger: name, to: level ?? ROOT_LOGGER }, 'the level of a logger is changed');
  const before = logLevels.all();
  const values = levels.map(({ name, level }) => ({ name, before: before.get(name) ?? null, after: level ?? null }));
  audit?.record({ kind: 'broker', name: `loggers:${nodeId}`, action: 'alter', values });
  for (const { name, level } of levels) logLevels.set(name, level);
}

/** Undefined: reset to the level of the root logger. */
function levelOf({
  name,
  value,
  configOperation,
}: IncrementalAlterConfigsRequestAlterableConfig): LogLevel | undefined {
  if (configOperation === DELETE) {
    if (name !== ROOT_LOGGER) return undefined;
    throw new ApiError(ErrorCode.INVALID_REQUEST, 'Removing the log level of the root logger is not allowed');
  }
  if (configOperation !== SET) {
    throw new ApiError(
      ErrorCode.INVALID_REQUEST,
      `Operation ${configOperation} is not allowed for loggers: use SET or DELETE.`,
    );
  }
  if (value === null) throw new ApiError(ErrorCode.INVALID_REQUEST, `Null value not supported for : ${name}`);
  if (isLogLevel(value)) return value;
  throw new ApiError(
    ErrorCode.INVALID_CONFIG,
    `Cannot set the log level of ${name} to ${value} as it is not a supported log level. Valid log levels are ${LEVEL_NAMES}`,
  );
}
