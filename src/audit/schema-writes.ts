import type { AuditChange } from '../api/index.ts';
import { ApiKey, batchHeader, ErrorCode, type ProduceRequest, type ProduceResponseInput } from '../protocol/index.ts';
import type { Observer, ObserverServices, Observers } from './observer.ts';

/** Errors that a batch can get after it was appended. */
const MAYBE_STORED: ReadonlySet<number> = new Set([
  ErrorCode.REQUEST_TIMED_OUT,
  ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
]);

/** Records all batches that clients write to the registry's topic, since any client can pose as the registry. */
export function schemaWriteObservers({ config, metadata }: ObserverServices): Observers {
  const name = config.string('kafkastore.topic');
  const isSchemas = (topic: { readonly name?: string | undefined; readonly topicId?: string | undefined }): boolean =>
    topic.name ? topic.name === name : topic.topicId === metadata.topic(name)?.id;
  const observer: Observer<ProduceRequest, ProduceResponseInput | undefined> = ({ topicData }) => {
    // Every Produce request passes here.
    if (!topicData.some(isSchemas)) return undefined;
    // The registry reads only partition 0.
    const batches = topicData
      .filter(isSchemas)
      .flatMap(({ partitionData }) => partitionData.filter(({ index }) => index === 0))
      .flatMap(({ records }) => (records !== null && records.length >= batchHeader.HEADER_BYTES ? [records] : []));
    if (batches.length === 0) return undefined;
    const count = batches.reduce((sum, batch) => sum + batchHeader.recordsCount(batch, 0), 0);
    const change: AuditChange = {
      kind: 'schema',
      name,
      action: 'produce',
      values: [{ name: 'records', before: null, after: String(count) }],
    };
    return Promise.resolve((response) => {
      // There is no response with acks=0.
      if (response === undefined) return [change];
      const results = response.responses.filter(isSchemas).flatMap(({ partitionResponses }) => partitionResponses);
      const stored = results.find(({ index, errorCode }) => index === 0 && errorCode === ErrorCode.NONE);
      if (stored !== undefined) {
        const offset = { name: 'offset', before: null, after: String(stored.baseOffset) };
        return [{ ...change, values: [...change.values, offset] }];
      }
      return results.some(({ errorCode }) => MAYBE_STORED.has(errorCode)) ? [{ ...change, isUncertain: true }] : [];
    });
  };
  return [[ApiKey.Produce, observer]];
}
