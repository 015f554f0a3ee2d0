import { ApiError } from '../../metadata/index.ts';
import { ObjectStoreError } from '../../object-store/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { PointError } from '../../recovery-points/index.ts';
import { RemoteFormatError } from '../../tiering/index.ts';

/** The error for the caller of a restore; undefined for an unexpected one. */
export function asApiError(error: unknown): ApiError | undefined {
  if (error instanceof ApiError) return error;
  const isOfStore =
    error instanceof ObjectStoreError || error instanceof RemoteFormatError || error instanceof PointError;
  return isOfStore ? new ApiError(ErrorCode.INVALID_REQUEST, error.message) : undefined;
}
