// Generated from the schema by `npm run generate`. Do not edit.

import { type Api, defineApi } from '../api.ts';
import type { Reader } from '../reader.ts';
import type { RecordsInput, Writer } from '../writer.ts';

/** Versions 0 to 0. */
export interface RestoreRecordsRequest {
  readonly topic: string;
  readonly partition: number;
  readonly logStartOffset: number;
  readonly logEndOffset: number;
  readonly timeoutMs: number;
  readonly records: Buffer | null;
}

export interface RestoreRecordsRequestInput {
  readonly topic: string;
  readonly partition: number;
  readonly logStartOffset?: number | bigint | undefined;
  readonly logEndOffset: number | bigint;
  readonly timeoutMs: number;
  readonly records: RecordsInput;
}

export function readRestoreRecordsRequest(reader: Reader, _version: number): RestoreRecordsRequest {
  const topic = reader.compactString();
  const partition = reader.int32();
  const logStartOffset = reader.int64();
  const logEndOffset = reader.int64();
  const timeoutMs = reader.int32();
  const records = reader.compactNullableBytes();
  reader.skipTags();
  return { topic, partition, logStartOffset, logEndOffset, timeoutMs, records };
}

export function writeRestoreRecordsRequest(writer: Writer, value: RestoreRecordsRequestInput, _version: number): void {
  writer.compactString(value.topic);
  writer.int32(value.partition);
  writer.int64(value.logStartOffset ?? 0);
  writer.int64(value.logEndOffset);
  writer.int32(value.timeoutMs);
  writer.compactRecords(value.records);
  writer.uvarint(0);
}

/** Versions 0 to 0. */
export interface RestoreRecordsResponse {
  readonly throttleTimeMs: number;
  readonly errorCode: number;
  readonly errorMessage: string | null;
  readonly logEndOffset: number;
}

export interface RestoreRecordsResponseInput {
  readonly throttleTimeMs?: number | undefined;
  readonly errorCode: number;
  readonly errorMessage?: string | null | undefined;
  readonly logEndOffset?: number | bigint | undefined;
}

export function readRestoreRecordsResponse(reader: Reader, _version: number): RestoreRecordsResponse {
  const throttleTimeMs = reader.int32();
  const errorCode = reader.int16();
  const errorMessage = reader.compactNullableString();
  const logEndOffset = reader.int64();
  reader.skipTags();
  return { throttleTimeMs, errorCode, errorMessage, logEndOffset };
}

export function writeRestoreRecordsResponse(writer: Writer, value: RestoreRecordsResponseInput, _version: number): void {
  writer.int32(value.throttleTimeMs ?? 0);
  writer.errorCode(value.errorCode);
  writer.compactNullableString(value.errorMessage ?? null);
  writer.int64(value.logEndOffset ?? -1);
  writer.uvarint(0);
}

export const restoreRecordsApi: Api<RestoreRecordsRequest, RestoreRecordsRequestInput, RestoreRecordsResponse, RestoreRecordsResponseInput> = defineApi({
  name: 'RestoreRecords',
  apiKey: 250,
  minVersion: 0,
  maxVersion: 0,
  flexibleFrom: 0,
  readRequest: readRestoreRecordsRequest,
  writeRequest: writeRestoreRecordsRequest,
  readResponse: readRestoreRecordsResponse,
  writeResponse: writeRestoreRecordsResponse,
});
