import { ZERO_UUID } from '../../base/index.ts';
import { ErrorCode } from '../../protocol/index.ts';

/** Fields of responses that say where an error is, and why. Other fields may hold secrets. */
const DETAIL =
  /^(name|topic|topicName|topicId|groupId|transactionalId|index|partition|partitionIndex|.*errorMessage)$/i;
const DETAIL_LENGTH_MAX = 500;

/** The place and the message of the first UNKNOWN_SERVER_ERROR in a response of any API; undefined if it has none. */
export function unknownErrorDetails(part: unknown): string[] | undefined {
  if (typeof part !== 'object' || part === null || ArrayBuffer.isView(part)) return undefined;
  const fields = Object.entries(part);
  for (const [name, value] of fields) {
    const isError = value === ErrorCode.UNKNOWN_SERVER_ERROR && /errorCode$/i.test(name);
    const inner = isError ? [] : unknownErrorDetails(value);
    if (inner !== undefined) return [...fields.flatMap(detailOf), ...inner];
  }
  return undefined;
}

function detailOf([name, value]: readonly [string, unknown]): string[] {
  const isSet = (value ?? '') !== '' && value !== ZERO_UUID;
  return isSet && DETAIL.test(name) ? [`${name}: ${String(value).slice(0, DETAIL_LENGTH_MAX)}`] : [];
}
