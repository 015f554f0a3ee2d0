import { isRetriable, KafkaError } from '../../client/index.ts';
import { ErrorCode } from '../../protocol/index.ts';

const STATUSES: ReadonlyMap<number, number> = new Map([
  [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, 404],
  [ErrorCode.UNKNOWN_TOPIC_ID, 404],
  [ErrorCode.GROUP_ID_NOT_FOUND, 404],
  [ErrorCode.RESOURCE_NOT_FOUND, 404],
  [ErrorCode.TRANSACTIONAL_ID_NOT_FOUND, 404],
  [ErrorCode.TOPIC_ALREADY_EXISTS, 409],
  [ErrorCode.NON_EMPTY_GROUP, 409],
  [ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC, 409],
  [ErrorCode.MESSAGE_TOO_LARGE, 413],
  [ErrorCode.RECORD_LIST_TOO_LARGE, 413],
  [ErrorCode.REQUEST_TIMED_OUT, 504],
  [ErrorCode.TOPIC_AUTHORIZATION_FAILED, 403],
  [ErrorCode.GROUP_AUTHORIZATION_FAILED, 403],
  [ErrorCode.CLUSTER_AUTHORIZATION_FAILED, 403],
  [ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, 403],
]);

/** HTTP status for an error: the status of an HttpError, the equivalent of a Kafka error code, or 500. */
export function statusOf(error: unknown): number {
  if (error instanceof KafkaError) return STATUSES.get(error.code) ?? (isPassing(error) ? 503 : 400);
  const { statusCode } = (error ?? {}) as { readonly statusCode?: unknown };
  return typeof statusCode === 'number' && statusCode >= 400 ? statusCode : 500;
}

function isPassing(error: KafkaError): boolean {
  return isRetriable(error.code) && !error.is(ErrorCode.CORRUPT_MESSAGE, ErrorCode.ELECTION_NOT_NEEDED);
}
