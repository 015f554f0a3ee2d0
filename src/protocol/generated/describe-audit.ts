// Generated from the schema by `npm run generate`. Do not edit.

import { type Api, defineApi } from '../api.ts';
import type { Reader } from '../reader.ts';
import type { Writer } from '../writer.ts';

/** Versions 0 to 0. */
export interface DescribeAuditRequest {
  readonly kind: string;
  readonly filter: string;
  readonly sinceMs: number;
  readonly offset: number;
  readonly limit: number;
}

export interface DescribeAuditRequestInput {
  readonly kind: string;
  readonly filter: string;
  readonly sinceMs: number | bigint;
  readonly offset: number;
  readonly limit: number;
}

export function readDescribeAuditRequest(reader: Reader, _version: number): DescribeAuditRequest {
  const kind = reader.compactString();
  const filter = reader.compactString();
  const sinceMs = reader.int64();
  const offset = reader.int32();
  const limit = reader.int32();
  reader.skipTags();
  return { kind, filter, sinceMs, offset, limit };
}

export function writeDescribeAuditRequest(writer: Writer, value: DescribeAuditRequestInput, _version: number): void {
  writer.compactString(value.kind);
  writer.compactString(value.filter);
  writer.int64(value.sinceMs);
  writer.int32(value.offset);
  writer.int32(value.limit);
  writer.uvarint(0);
}

/** Versions 0 to 0. */
export interface DescribeAuditResponse {
  readonly throttleTimeMs: number;
  readonly errorCode: number;
  readonly json: Buffer;
}

export interface DescribeAuditResponseInput {
  readonly throttleTimeMs?: number | undefined;
  readonly errorCode: number;
  readonly json: Buffer;
}

export function readDescribeAuditResponse(reader: Reader, _version: number): DescribeAuditResponse {
  const throttleTimeMs = reader.int32();
  const errorCode = reader.int16();
  const json = reader.compactBytes();
  reader.skipTags();
  return { throttleTimeMs, errorCode, json };
}

export function writeDescribeAuditResponse(writer: Writer, value: DescribeAuditResponseInput, _version: number): void {
  writer.int32(value.throttleTimeMs ?? 0);
  writer.errorCode(value.errorCode);
  writer.compactBytes(value.json);
  writer.uvarint(0);
}

export const describeAuditApi: Api<DescribeAuditRequest, DescribeAuditRequestInput, DescribeAuditResponse, DescribeAuditResponseInput> = defineApi({
  name: 'DescribeAudit',
  apiKey: 260,
  minVersion: 0,
  maxVersion: 0,
  flexibleFrom: 0,
  readRequest: readDescribeAuditRequest,
  writeRequest: writeDescribeAuditRequest,
  readResponse: readDescribeAuditResponse,
  writeResponse: writeDescribeAuditResponse,
});
