// Generated from the schema by `npm run generate`. Do not edit.

import { type Api, defineApi } from '../api.ts';
import type { Reader } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface AlterLinkRequestOption {
  readonly name: string;
  readonly value: string | null;
}

export interface AlterLinkRequestOptionInput {
  readonly name: string;
  readonly value: string | null;
}

export interface AlterLinkRequestReturnedOffset {
  readonly group: string;
  readonly partition: number;
  readonly offset: number;
}

export interface AlterLinkRequestReturnedOffsetInput {
  readonly group: string;
  readonly partition: number;
  readonly offset: number | bigint;
}

export interface AlterLinkRequestReturnedPartition {
  readonly partition: number;
  readonly endOffset: number;
  readonly sourceEndOffset: number;
  readonly records: number;
}

export interface AlterLinkRequestReturnedPartitionInput {
  readonly partition: number;
  readonly endOffset: number | bigint;
  readonly sourceEndOffset: number | bigint;
  readonly records: number | bigint;
}

export interface AlterLinkRequestReturn {
  readonly topic: string;
  readonly offsets: readonly AlterLinkRequestReturnedOffset[];
  readonly partitions: readonly AlterLinkRequestReturnedPartition[];
}

export interface AlterLinkRequestReturnInput {
  readonly topic: string;
  readonly offsets: readonly AlterLinkRequestReturnedOffsetInput[];
  readonly partitions: readonly AlterLinkRequestReturnedPartitionInput[];
}

/** Versions 0 to 0. */
export interface AlterLinkRequest {
  readonly name: string;
  readonly action: string;
  readonly topics: readonly string[] | null;
  readonly quietMs: number;
  readonly bootstrapServers: readonly string[] | null;
  readonly topicPatterns: readonly string[] | null;
  readonly credentials: string | null;
  readonly bytesPerSecond: number;
  readonly acceptsGaps: number;
  readonly options: readonly AlterLinkRequestOption[];
  readonly returns: readonly AlterLinkRequestReturn[];
}

export interface AlterLinkRequestInput {
  readonly name: string;
  readonly action: string;
  readonly topics?: readonly string[] | null | undefined;
  readonly quietMs?: number | undefined;
  readonly bootstrapServers?: readonly string[] | null | undefined;
  readonly topicPatterns?: readonly string[] | null | undefined;
  readonly credentials?: string | null | undefined;
  readonly bytesPerSecond?: number | bigint | undefined;
  readonly acceptsGaps?: number | undefined;
  readonly options: readonly AlterLinkRequestOptionInput[];
  readonly returns?: readonly AlterLinkRequestReturnInput[] | undefined;
}

function readAlterLinkRequestOption(reader: Reader, _version: number): AlterLinkRequestOption {
  const name = reader.compactString();
  const valueField = reader.compactNullableString();
  reader.skipTags();
  return { name, value: valueField };
}

function readAlterLinkRequestReturnedOffset(reader: Reader, _version: number): AlterLinkRequestReturnedOffset {
  const group = reader.compactString();
  const partition = reader.int32();
  const offset = reader.int64();
  reader.skipTags();
  return { group, partition, offset };
}

function readAlterLinkRequestReturnedPartition(reader: Reader, _version: number): AlterLinkRequestReturnedPartition {
  const partition = reader.int32();
  const endOffset = reader.int64();
  const sourceEndOffset = reader.int64();
  const records = reader.int64();
  reader.skipTags();
  return { partition, endOffset, sourceEndOffset, records };
}

function readAlterLinkRequestReturn(reader: Reader, version: number): AlterLinkRequestReturn {
  const topic = reader.compactString();
  const offsetsLength = reader.compactArrayLength(14);
  const offsets: AlterLinkRequestReturnedOffset[] = new Array(offsetsLength);
  for (let i = 0; i < offsetsLength; i++) offsets[i] = readAlterLinkRequestReturnedOffset(reader, version);
  const partitionsLength = reader.compactArrayLength(29);
  const partitions: AlterLinkRequestReturnedPartition[] = new Array(partitionsLength);
  for (let i = 0; i < partitionsLength; i++) partitions[i] = readAlterLinkRequestReturnedPartition(reader, version);
  reader.skipTags();
  return { topic, offsets, partitions };
}

export function readAlterLinkRequest(reader: Reader, version: number): AlterLinkRequest {
  const name = reader.compactString();
  const action = reader.compactString();
  const topicsLength = reader.compactNullableArrayLength(1);
  const topics: string[] | null = topicsLength < 0 ? null : new Array(topicsLength);
  for (let i = 0; i < topicsLength; i++) topics![i] = reader.compactString();
  const quietMs = reader.int32();
  const bootstrapServersLength = reader.compactNullableArrayLength(1);
  const bootstrapServers: string[] | null = bootstrapServersLength < 0 ? null : new Array(bootstrapServersLength);
  for (let i = 0; i < bootstrapServersLength; i++) bootstrapServers![i] = reader.compactString();
  const topicPatternsLength = reader.compactNullableArrayLength(1);
  const topicPatterns: string[] | null = topicPatternsLength < 0 ? null : new Array(topicPatternsLength);
  for (let i = 0; i < topicPatternsLength; i++) topicPatterns![i] = reader.compactString();
  const credentials = reader.compactNullableString();
  const bytesPerSecond = reader.int64();
  const acceptsGaps = reader.int8();
  const optionsLength = reader.compactArrayLength(3);
  const options: AlterLinkRequestOption[] = new Array(optionsLength);
  for (let i = 0; i < optionsLength; i++) options[i] = readAlterLinkRequestOption(reader, version);
  let returns: AlterLinkRequestReturn[] = [];
  for (let tags = reader.tagCount(); tags > 0; tags--) {
    const tag = reader.uvarint();
    const end = reader.tagEnd();
    switch (tag) {
      case 0: {
        const returnsLength = reader.compactArrayLength(4);
        returns = new Array(returnsLength);
        for (let i = 0; i < returnsLength; i++) returns[i] = readAlterLinkRequestReturn(reader, version);
        break;
      }
      default:
        reader.skipTo(end);
    }
    reader.expectTagEnd(end);
  }
  return { name, action, topics, quietMs, bootstrapServers, topicPatterns, credentials, bytesPerSecond, acceptsGaps, options, returns };
}

function writeAlterLinkRequestOption(writer: Writer, value: AlterLinkRequestOptionInput, _version: number): void {
  writer.compactString(value.name);
  writer.compactNullableString(value.value);
  writer.uvarint(0);
}

function writeAlterLinkRequestReturnedOffset(writer: Writer, value: AlterLinkRequestReturnedOffsetInput, _version: number): void {
  writer.compactString(value.group);
  writer.int32(value.partition);
  writer.int64(value.offset);
  writer.uvarint(0);
}

function writeAlterLinkRequestReturnedPartition(writer: Writer, value: AlterLinkRequestReturnedPartitionInput, _version: number): void {
  writer.int32(value.partition);
  writer.int64(value.endOffset);
  writer.int64(value.sourceEndOffset);
  writer.int64(value.records);
  writer.uvarint(0);
}

function writeAlterLinkRequestReturn(writer: Writer, value: AlterLinkRequestReturnInput, version: number): void {
  writer.compactString(value.topic);
  const offsets = value.offsets;
  writer.compactArrayLength(offsets.length);
  for (const element of offsets) writeAlterLinkRequestReturnedOffset(writer, element, version);
  const partitions = value.partitions;
  writer.compactArrayLength(partitions.length);
  for (const element of partitions) writeAlterLinkRequestReturnedPartition(writer, element, version);
  writer.uvarint(0);
}

export function writeAlterLinkRequest(writer: Writer, value: AlterLinkRequestInput, version: number): void {
  writer.compactString(value.name);
  writer.compactString(value.action);
  const topics = value.topics ?? null;
  writer.compactArrayLength(topics === null ? -1 : topics.length);
  if (topics !== null) for (const element of topics) writer.compactString(element);
  writer.int32(value.quietMs ?? -1);
  const bootstrapServers = value.bootstrapServers ?? null;
  writer.compactArrayLength(bootstrapServers === null ? -1 : bootstrapServers.length);
  if (bootstrapServers !== null) for (const element of bootstrapServers) writer.compactString(element);
  const topicPatterns = value.topicPatterns ?? null;
  writer.compactArrayLength(topicPatterns === null ? -1 : topicPatterns.length);
  if (topicPatterns !== null) for (const element of topicPatterns) writer.compactString(element);
  writer.compactNullableString(value.credentials ?? null);
  writer.int64(value.bytesPerSecond ?? -1);
  writer.int8(value.acceptsGaps ?? -1);
  const options = value.options;
  writer.compactArrayLength(options.length);
  for (const element of options) writeAlterLinkRequestOption(writer, element, version);
  const returnsSet = value.returns !== undefined && value.returns.length > 0;
  writer.uvarint(returnsSet ? 1 : 0);
  if (returnsSet) {
    const mark = writer.beginTag(0);
    const returns = value.returns ?? [];
    writer.compactArrayLength(returns.length);
    for (const element of returns) writeAlterLinkRequestReturn(writer, element, version);
    writer.endTag(mark);
  }
}

/** Versions 0 to 0. */
export interface AlterLinkResponse {
  readonly throttleTimeMs: number;
  readonly errorCode: number;
  readonly errorMessage: string | null;
  readonly topics: readonly string[];
}

export interface AlterLinkResponseInput {
  readonly throttleTimeMs?: number | undefined;
  readonly errorCode: number;
  readonly errorMessage?: string | null | undefined;
  readonly topics: readonly string[];
}

export function readAlterLinkResponse(reader: Reader, _version: number): AlterLinkResponse {
  const throttleTimeMs = reader.int32();
  const errorCode = reader.int16();
  const errorMessage = reader.compactNullableString();
  const topicsLength = reader.compactArrayLength(1);
  const topics: string[] = new Array(topicsLength);
  for (let i = 0; i < topicsLength; i++) topics[i] = reader.compactString();
  reader.skipTags();
  return { throttleTimeMs, errorCode, errorMessage, topics };
}

export function writeAlterLinkResponse(writer: Writer, value: AlterLinkResponseInput, _version: number): void {
  writer.int32(value.throttleTimeMs ?? 0);
  writer.errorCode(value.errorCode);
  writer.compactNullableString(value.errorMessage ?? null);
  const topics = value.topics;
  writer.compactArrayLength(topics.length);
  for (const element of topics) writer.compactString(element);
  writer.uvarint(0);
}

export const alterLinkApi: Api<AlterLinkRequest, AlterLinkRequestInput, AlterLinkResponse, AlterLinkResponseInput> = defineApi({
  name: 'AlterLink',
  apiKey: 253,
  minVersion: 0,
  maxVersion: 0,
  flexibleFrom: 0,
  readRequest: readAlterLinkRequest,
  writeRequest: writeAlterLinkRequest,
  readResponse: readAlterLinkResponse,
  writeResponse: writeAlterLinkResponse,
});
