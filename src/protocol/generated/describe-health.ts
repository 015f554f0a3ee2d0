// Generated from the schema by `npm run generate`. Do not edit.

import { type Api, defineApi } from '../api.ts';
import type { Reader } from '../reader.ts';
import type { Writer } from '../writer.ts';

/** Versions 0 to 0. */
export interface DescribeHealthRequest {
  readonly includeLoads: boolean;
}

export interface DescribeHealthRequestInput {
  readonly includeLoads: boolean;
}

export function readDescribeHealthRequest(reader: Reader, _version: number): DescribeHealthRequest {
  const includeLoads = reader.bool();
  reader.skipTags();
  return { includeLoads };
}

export function writeDescribeHealthRequest(writer: Writer, value: DescribeHealthRequestInput, _version: number): void {
  writer.bool(value.includeLoads);
  writer.uvarint(0);
}

/** Versions 0 to 0. */
export interface DescribeHealthResponse {
  readonly throttleTimeMs: number;
  readonly errorCode: number;
  readonly json: Buffer;
}

export interface DescribeHealthResponseInput {
  readonly throttleTimeMs?: number | undefined;
  readonly errorCode: number;
  readonly json: Buffer;
}

export function readDescribeHealthResponse(reader: Reader, _version: number): DescribeHealthResponse {
  const throttleTimeMs = reader.int32();
  const errorCode = reader.int16();
  const json = reader.compactBytes();
  reader.skipTags();
  return { throttleTimeMs, errorCode, json };
}

export function writeDescribeHealthResponse(writer: Writer, value: DescribeHealthResponseInput, _version: number): void {
  writer.int32(value.throttleTimeMs ?? 0);
  writer.errorCode(value.errorCode);
  writer.compactBytes(value.json);
  writer.uvarint(0);
}

export const describeHealthApi: Api<DescribeHealthRequest, DescribeHealthRequestInput, DescribeHealthResponse, DescribeHealthResponseInput> = defineApi({
  name: 'DescribeHealth',
  apiKey: 261,
  minVersion: 0,
  maxVersion: 0,
  flexibleFrom: 0,
  readRequest: readDescribeHealthRequest,
  writeRequest: writeDescribeHealthRequest,
  readResponse: readDescribeHealthResponse,
  writeResponse: writeDescribeHealthResponse,
});
