/**
 * A client sent bytes that are not a request to which the broker can respond. The connection is closed, as in Kafka.
 */
export class InvalidRequest extends Error {
  override readonly name = 'InvalidRequest';
}
