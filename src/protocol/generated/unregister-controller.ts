// Generated from the schema by `npm run generate`. Do not edit.

import { type Api, defineApi } from '../api.ts';
import type { Reader } from '../reader.ts';
import type { Writer } from '../writer.ts';

/** Versions 0 to 0. */
export interface UnregisterControllerRequest {
  readonly controllerId: number;
}

export interface UnregisterControllerRequestInput {
  readonly controllerId: number;
}

export function readUnregisterControllerRequest(reader: Reader, _version: number): UnregisterControllerRequest {
  const controllerId = reader.int32();
  reader.skipTags();
  return { controllerId };
}

export function writeUnregisterControllerRequest(writer: Writer, value: UnregisterControllerRequestInput, _version: number): void {
  writer.int32(value.controllerId);
  writer.uvarint(0);
}

/** Versions 0 to 0. */
export interface UnregisterControllerResponse {
  readonly throttleTimeMs: number;
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

export interface UnregisterControllerResponseInput {
  readonly throttleTimeMs?: number | undefined;
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

export function readUnregisterControllerResponse(reader: Reader, _version: number): UnregisterControllerResponse {
  const throttleTimeMs = reader.int32();
  const errorCode = reader.int16();
  const errorMessage = reader.compactNullableString();
  reader.skipTags();
  return { throttleTimeMs, errorCode, errorMessage };
}

export function writeUnregisterControllerResponse(writer: Writer, value: UnregisterControllerResponseInput, _version: number): void {
  writer.int32(value.throttleTimeMs ?? 0);
  writer.errorCode(value.errorCode);
  writer.compactNullableString(value.errorMessage);
  writer.uvarint(0);
}

export const unregisterControllerApi: Api<UnregisterControllerRequest, UnregisterControllerRequestInput, UnregisterControllerResponse, UnregisterControllerResponseInput> = defineApi({
  name: 'UnregisterController',
  apiKey: 94,
  minVersion: 0,
  maxVersion: 0,
  flexibleFrom: 0,
  readRequest: readUnregisterControllerRequest,
  writeRequest: writeUnregisterControllerRequest,
  readResponse: readUnregisterControllerResponse,
  writeResponse: writeUnregisterControllerResponse,
});
