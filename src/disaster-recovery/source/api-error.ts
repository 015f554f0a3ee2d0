import { ApiError } from '../../metadata/index.ts';
import { ObjectStoreError } from '../../object-store/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { type FindingKind, PointError } from '../../recovery-points/index.ts';
import { RemoteFormatError } from '../../tiering/index.ts';

/** A refusal or failure of a restore that a program can tell from others. */
export class RestoreError extends ApiError {
  readonly kind: FindingKind | undefined;

  constructor(kind: FindingKind | undefined, message: string, code: number = ErrorCode.INVALID_REQUEST) {
    super(code, message);
    this.kind = kind;
  }
}

export function kindOf(error: unknown): FindingKind | undefined {
  if (error instanceof ObjectStoreError) return `store ${error.reason}`;
  return error instanceof RestoreError ? error.kind : undefined;
}

/** The error for the caller of a restore; undefined for an unexpected one. */
export function asApiError(error: unknown): ApiError | undefined {
  if (error instanceof ApiError) return error;
  const isOfStore =
    error instanceof ObjectStoreError || error instanceof RemoteFormatError || error instanceof PointError;
  return isOfStore ? new RestoreError(kindOf(error), error.message) : undefined;
}
