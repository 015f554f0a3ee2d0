export { encodeKey, encodeValue, smallWriter } from './encode-record.ts';
export type { CoordinatorMetrics } from './metrics.ts';
export { ask, askEach, askPartition, readEach, readOne } from './requests.ts';
export { CoordinatorRuntime, type RuntimeOptions } from './runtime.ts';
export { Timers } from './timers.ts';
export type {
  CoordinatorContext,
  CoordinatorDefinition,
  DeletedTopic,
  RecordCodec,
  TransactionalProducer,
  TransactionEnd,
} from './types.ts';
