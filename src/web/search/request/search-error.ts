/**
 * An error in the form of Elasticsearch: `type` is one of its names, `message` says what is wrong and what would work.
 */
export class SearchError extends Error {
  override readonly name = 'SearchError';
  readonly statusCode: number;
  readonly type: string;
  constructor(message: string, type = 'parsing_exception', statusCode = 400) {
    super(message);
    this.type = type;
    this.statusCode = statusCode;
  }
}
