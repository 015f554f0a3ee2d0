import { HttpError } from '../base/index.ts';

/** An error response with one of Confluent's error codes, whose first three digits are the HTTP status. */
export class RegistryError extends HttpError {
  readonly errorCode: number;
  constructor(errorCode: number, message: string) {
    super(errorCode < 1000 ? errorCode : Math.floor(errorCode / 100), message);
    this.errorCode = errorCode;
  }
}

/** The text is not a valid schema of its type, or refers to missing schemas. */
export class InvalidSchemaError extends RegistryError {
  constructor(message: string) {
    super(42201, `Invalid schema: ${message}`);
  }
}
