// Generated from the schema by `npm run generate`. Do not edit.

import { type Api, defineApi } from '../api.ts';
import type { Reader } from '../reader.ts';
import type { Writer } from '../writer.ts';

/** Versions 0 to 0. */
export interface SkipDamageRequest {
  readonly topic: string;
  readonly partition: number;
  readonly validateOnly: boolean;
}

export interface SkipDamageRequestInput {
  readonly topic: string;
  readonly partition: number;
  readonly validateOnly: boolean;
}

export function readSkipDamageRequest(reader: Reader, _version: number): SkipDamageRequest {
  const topic = reader.compactString();
  const partition = reader.int32();
  const validateOnly = reader.bool();
  reader.skipTags();
  return { topic, partition, validateOnly };
}

export function writeSkipDamageRequest(writer: Writer, value: SkipDamageRequestInput, _version: number): void {
  writer.compactString(value.topic);
  writer.int32(value.partition);
  writer.bool(value.validateOnly);
  writer.uvarint(0);
}

export interface SkipDamageResponseLostRange {
  readonly firstOffset: number;
  readonly lastOffset: number;
}

export interface SkipDamageResponseLostRangeInput {
  readonly firstOffset: number | bigint;
  readonly lastOffset: number | bigint;
}

/** Versions 0 to 0. */
export interface SkipDamageResponse {
  readonly throttleTimeMs: number;
  readonly errorCode: number;
  readonly errorMessage: string | null;
  readonly isCompacted: boolean;
  readonly ranges: readonly SkipDamageResponseLostRange[];
}

export interface SkipDamageResponseInput {
  readonly throttleTimeMs?: number | undefined;
  readonly errorCode: number;
  readonly errorMessage?: string | null | undefined;
  readonly isCompacted?: boolean | undefined;
  readonly ranges: readonly SkipDamageResponseLostRangeInput[];
}

function readSkipDamageResponseLostRange(reader: Reader, _version: number): SkipDamageResponseLostRange {
  const firstOffset = reader.int64();
  const lastOffset = reader.int64();
  reader.skipTags();
  return { firstOffset, lastOffset };
}

export function readSkipDamageResponse(reader: Reader, version: number): SkipDamageResponse {
  const throttleTimeMs = reader.int32();
  const errorCode = reader.int16();
  const errorMessage = reader.compactNullableString();
  const isCompacted = reader.bool();
  const rangesLength = reader.compactArrayLength(17);
  const ranges: SkipDamageResponseLostRange[] = new Array(rangesLength);
  for (let i = 0; i < rangesLength; i++) ranges[i] = readSkipDamageResponseLostRange(reader, version);
  reader.skipTags();
  return { throttleTimeMs, errorCode, errorMessage, isCompacted, ranges };
}

function writeSkipDamageResponseLostRange(writer: Writer, value: SkipDamageResponseLostRangeInput, _version: number): void {
  writer.int64(value.firstOffset);
  writer.int64(value.lastOffset);
  writer.uvarint(0);
}

export function writeSkipDamageResponse(writer: Writer, value: SkipDamageResponseInput, version: number): void {
  writer.int32(value.throttleTimeMs ?? 0);
  writer.errorCode(value.errorCode);
  writer.compactNullableString(value.errorMessage ?? null);
  writer.bool(value.isCompacted ?? false);
  const ranges = value.ranges;
  writer.compactArrayLength(ranges.length);
  for (const element of ranges) writeSkipDamageResponseLostRange(writer, element, version);
  writer.uvarint(0);
}

export const skipDamageApi: Api<SkipDamageRequest, SkipDamageRequestInput, SkipDamageResponse, SkipDamageResponseInput> = defineApi({
  name: 'SkipDamage',
  apiKey: 262,
  minVersion: 0,
  maxVersion: 0,
  flexibleFrom: 0,
  readRequest: readSkipDamageRequest,
  writeRequest: writeSkipDamageRequest,
  readResponse: readSkipDamageResponse,
  writeResponse: writeSkipDamageResponse,
});
