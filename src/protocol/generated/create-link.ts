// Generated from the schema by `npm run generate`. Do not edit.

import { type Api, defineApi } from '../api.ts';
import type { Reader } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface CreateLinkRequestOption {
  readonly name: string;
  readonly value: string;
}

export interface CreateLinkRequestOptionInput {
  readonly name: string;
  readonly value: string;
}

/** Versions 0 to 0. */
export interface CreateLinkRequest {
  readonly name: string;
  readonly bootstrapServers: readonly string[];
  readonly topicPatterns: readonly string[];
  readonly credentials: string;
  readonly bytesPerSecond: number;
  readonly acceptsGaps: boolean;
  readonly options: readonly CreateLinkRequestOption[];
  readonly validateOnly: boolean;
}

export interface CreateLinkRequestInput {
  readonly name: string;
  readonly bootstrapServers: readonly string[];
  readonly topicPatterns: readonly string[];
  readonly credentials?: string | undefined;
  readonly bytesPerSecond?: number | bigint | undefined;
  readonly acceptsGaps?: boolean | undefined;
  readonly options: readonly CreateLinkRequestOptionInput[];
  readonly validateOnly?: boolean | undefined;
}

function readCreateLinkRequestOption(reader: Reader, _version: number): CreateLinkRequestOption {
  const name = reader.compactString();
  const valueField = reader.compactString();
  reader.skipTags();
  return { name, value: valueField };
}

export function readCreateLinkRequest(reader: Reader, version: number): CreateLinkRequest {
  const name = reader.compactString();
  const bootstrapServersLength = reader.compactArrayLength(1);
  const bootstrapServers: string[] = new Array(bootstrapServersLength);
  for (let i = 0; i < bootstrapServersLength; i++) bootstrapServers[i] = reader.compactString();
  const topicPatternsLength = reader.compactArrayLength(1);
  const topicPatterns: string[] = new Array(topicPatternsLength);
  for (let i = 0; i < topicPatternsLength; i++) topicPatterns[i] = reader.compactString();
  const credentials = reader.compactString();
  const bytesPerSecond = reader.int64();
  const acceptsGaps = reader.bool();
  const optionsLength = reader.compactArrayLength(3);
  const options: CreateLinkRequestOption[] = new Array(optionsLength);
  for (let i = 0; i < optionsLength; i++) options[i] = readCreateLinkRequestOption(reader, version);
  const validateOnly = reader.bool();
  reader.skipTags();
  return { name, bootstrapServers, topicPatterns, credentials, bytesPerSecond, acceptsGaps, options, validateOnly };
}

function writeCreateLinkRequestOption(writer: Writer, value: CreateLinkRequestOptionInput, _version: number): void {
  writer.compactString(value.name);
  writer.compactString(value.value);
  writer.uvarint(0);
}

export function writeCreateLinkRequest(writer: Writer, value: CreateLinkRequestInput, version: number): void {
  writer.compactString(value.name);
  const bootstrapServers = value.bootstrapServers;
  writer.compactArrayLength(bootstrapServers.length);
  for (const element of bootstrapServers) writer.compactString(element);
  const topicPatterns = value.topicPatterns;
  writer.compactArrayLength(topicPatterns.length);
  for (const element of topicPatterns) writer.compactString(element);
  writer.compactString(value.credentials ?? '');
  writer.int64(value.bytesPerSecond ?? 0);
  writer.bool(value.acceptsGaps ?? false);
  const options = value.options;
  writer.compactArrayLength(options.length);
  for (const element of options) writeCreateLinkRequestOption(writer, element, version);
  writer.bool(value.validateOnly ?? false);
  writer.uvarint(0);
}

/** Versions 0 to 0. */
export interface CreateLinkResponse {
  readonly throttleTimeMs: number;
  readonly errorCode: number;
  readonly errorMessage: string | null;
  readonly sourceClusterId: string | null;
}

export interface CreateLinkResponseInput {
  readonly throttleTimeMs?: number | undefined;
  readonly errorCode: number;
  readonly errorMessage?: string | null | undefined;
  readonly sourceClusterId?: string | null | undefined;
}

export function readCreateLinkResponse(reader: Reader, _version: number): CreateLinkResponse {
  const throttleTimeMs = reader.int32();
  const errorCode = reader.int16();
  const errorMessage = reader.compactNullableString();
  const sourceClusterId = reader.compactNullableString();
  reader.skipTags();
  return { throttleTimeMs, errorCode, errorMessage, sourceClusterId };
}

export function writeCreateLinkResponse(writer: Writer, value: CreateLinkResponseInput, _version: number): void {
  writer.int32(value.throttleTimeMs ?? 0);
  writer.errorCode(value.errorCode);
  writer.compactNullableString(value.errorMessage ?? null);
  writer.compactNullableString(value.sourceClusterId ?? null);
  writer.uvarint(0);
}

export const createLinkApi: Api<CreateLinkRequest, CreateLinkRequestInput, CreateLinkResponse, CreateLinkResponseInput> = defineApi({
  name: 'CreateLink',
  apiKey: 251,
  minVersion: 0,
  maxVersion: 0,
  flexibleFrom: 0,
  readRequest: readCreateLinkRequest,
  writeRequest: writeCreateLinkRequest,
  readResponse: readCreateLinkResponse,
  writeResponse: writeCreateLinkResponse,
});
