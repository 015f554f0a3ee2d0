// Generated from the schema by `npm run generate`. Do not edit.

import { ZERO_UUID } from '../../base/index.ts';
import { type Api, defineApi } from '../api.ts';
import type { Reader } from '../reader.ts';
import type { Writer } from '../writer.ts';

/** Versions 0 to 0. */
export interface DescribeLinksRequest {
  readonly names: readonly string[] | null;
  readonly includePartitions: boolean;
}

export interface DescribeLinksRequestInput {
  readonly names?: readonly string[] | null | undefined;
  readonly includePartitions?: boolean | undefined;
}

export function readDescribeLinksRequest(reader: Reader, _version: number): DescribeLinksRequest {
  const namesLength = reader.compactNullableArrayLength(1);
  const names: string[] | null = namesLength < 0 ? null : new Array(namesLength);
  for (let i = 0; i < namesLength; i++) names![i] = reader.compactString();
  const includePartitions = reader.bool();
  reader.skipTags();
  return { names, includePartitions };
}

export function writeDescribeLinksRequest(writer: Writer, value: DescribeLinksRequestInput, _version: number): void {
  const names = value.names ?? null;
  writer.compactArrayLength(names === null ? -1 : names.length);
  if (names !== null) for (const element of names) writer.compactString(element);
  writer.bool(value.includePartitions ?? true);
  writer.uvarint(0);
}

export interface DescribeLinksResponseOption {
  readonly name: string;
  readonly value: string;
}

export interface DescribeLinksResponseOptionInput {
  readonly name: string;
  readonly value: string;
}

export interface DescribeLinksResponseProblem {
  readonly kind: string;
  readonly subject: string;
  readonly message: string;
}

export interface DescribeLinksResponseProblemInput {
  readonly kind: string;
  readonly subject: string;
  readonly message: string;
}

export interface DescribeLinksResponsePartition {
  readonly partition: number;
  readonly state: string;
  readonly leaderId: number;
  readonly startOffset: number;
  readonly endOffset: number;
  readonly sourceEndOffset: number;
  readonly lagRecords: number;
  readonly lagMs: number;
  readonly reason: string | null;
  readonly stopOffset: number;
  readonly message: string | null;
  readonly splitOffsets: readonly number[];
}

export interface DescribeLinksResponsePartitionInput {
  readonly partition: number;
  readonly state: string;
  readonly leaderId?: number | undefined;
  readonly startOffset?: number | bigint | undefined;
  readonly endOffset?: number | bigint | undefined;
  readonly sourceEndOffset?: number | bigint | undefined;
  readonly lagRecords?: number | bigint | undefined;
  readonly lagMs?: number | bigint | undefined;
  readonly reason?: string | null | undefined;
  readonly stopOffset?: number | bigint | undefined;
  readonly message?: string | null | undefined;
  readonly splitOffsets: readonly (number | bigint)[];
}

export interface DescribeLinksResponseTopic {
  readonly name: string;
  readonly state: string;
  readonly sourceTopicId: string;
  readonly promotedMs: number;
  readonly isFailover: boolean;
  readonly topicId: string;
  readonly partitions: readonly DescribeLinksResponsePartition[];
}

export interface DescribeLinksResponseTopicInput {
  readonly name: string;
  readonly state: string;
  readonly sourceTopicId: string;
  readonly promotedMs?: number | bigint | undefined;
  readonly isFailover?: boolean | undefined;
  readonly topicId?: string | undefined;
  readonly partitions: readonly DescribeLinksResponsePartitionInput[];
}

export interface DescribeLinksResponseMove {
  readonly group: string;
  readonly topic: string;
  readonly sourceOffsets: readonly number[];
}

export interface DescribeLinksResponseMoveInput {
  readonly group: string;
  readonly topic: string;
  readonly sourceOffsets: readonly (number | bigint)[];
}

export interface DescribeLinksResponseReturnedOffset {
  readonly group: string;
  readonly partition: number;
  readonly offset: number;
}

export interface DescribeLinksResponseReturnedOffsetInput {
  readonly group: string;
  readonly partition: number;
  readonly offset: number | bigint;
}

export interface DescribeLinksResponseReturnedPartition {
  readonly partition: number;
  readonly endOffset: number;
  readonly sourceEndOffset: number;
  readonly records: number;
}

export interface DescribeLinksResponseReturnedPartitionInput {
  readonly partition: number;
  readonly endOffset: number | bigint;
  readonly sourceEndOffset: number | bigint;
  readonly records: number | bigint;
}

export interface DescribeLinksResponseReturn {
  readonly topic: string;
  readonly offsets: readonly DescribeLinksResponseReturnedOffset[];
  readonly partitions: readonly DescribeLinksResponseReturnedPartition[];
}

export interface DescribeLinksResponseReturnInput {
  readonly topic: string;
  readonly offsets: readonly DescribeLinksResponseReturnedOffsetInput[];
  readonly partitions: readonly DescribeLinksResponseReturnedPartitionInput[];
}

export interface DescribeLinksResponseChosenStart {
  readonly group: string;
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

export interface DescribeLinksResponseChosenStartInput {
  readonly group: string;
  readonly topic: string;
  readonly partition: number;
  readonly offset: number | bigint;
}

export interface DescribeLinksResponseLink {
  readonly name: string;
  readonly state: string;
  readonly bootstrapServers: readonly string[];
  readonly topicPatterns: readonly string[];
  readonly credentials: string;
  readonly bytesPerSecond: number;
  readonly acceptsGaps: boolean;
  readonly options: readonly DescribeLinksResponseOption[];
  readonly sourceClusterId: string;
  readonly createdMs: number;
  readonly waitingFor: string | null;
  readonly problems: readonly DescribeLinksResponseProblem[];
  readonly topics: readonly DescribeLinksResponseTopic[];
  readonly moves: readonly DescribeLinksResponseMove[];
  readonly returns: readonly DescribeLinksResponseReturn[];
  readonly starts: readonly DescribeLinksResponseChosenStart[];
}

export interface DescribeLinksResponseLinkInput {
  readonly name: string;
  readonly state: string;
  readonly bootstrapServers: readonly string[];
  readonly topicPatterns: readonly string[];
  readonly credentials: string;
  readonly bytesPerSecond: number | bigint;
  readonly acceptsGaps: boolean;
  readonly options: readonly DescribeLinksResponseOptionInput[];
  readonly sourceClusterId: string;
  readonly createdMs: number | bigint;
  readonly waitingFor?: string | null | undefined;
  readonly problems: readonly DescribeLinksResponseProblemInput[];
  readonly topics: readonly DescribeLinksResponseTopicInput[];
  readonly moves?: readonly DescribeLinksResponseMoveInput[] | undefined;
  readonly returns?: readonly DescribeLinksResponseReturnInput[] | undefined;
  readonly starts?: readonly DescribeLinksResponseChosenStartInput[] | undefined;
}

/** Versions 0 to 0. */
export interface DescribeLinksResponse {
  readonly throttleTimeMs: number;
  readonly errorCode: number;
  readonly errorMessage: string | null;
  readonly links: readonly DescribeLinksResponseLink[];
}

export interface DescribeLinksResponseInput {
  readonly throttleTimeMs?: number | undefined;
  readonly errorCode: number;
  readonly errorMessage?: string | null | undefined;
  readonly links: readonly DescribeLinksResponseLinkInput[];
}

function readDescribeLinksResponseOption(reader: Reader, _version: number): DescribeLinksResponseOption {
  const name = reader.compactString();
  const valueField = reader.compactString();
  reader.skipTags();
  return { name, value: valueField };
}

function readDescribeLinksResponseProblem(reader: Reader, _version: number): DescribeLinksResponseProblem {
  const kind = reader.compactString();
  const subject = reader.compactString();
  const message = reader.compactString();
  reader.skipTags();
  return { kind, subject, message };
}

function readDescribeLinksResponsePartition(reader: Reader, _version: number): DescribeLinksResponsePartition {
  const partition = reader.int32();
  const state = reader.compactString();
  const leaderId = reader.int32();
  const startOffset = reader.int64();
  const endOffset = reader.int64();
  const sourceEndOffset = reader.int64();
  const lagRecords = reader.int64();
  const lagMs = reader.int64();
  const reason = reader.compactNullableString();
  const stopOffset = reader.int64();
  const message = reader.compactNullableString();
  const splitOffsetsLength = reader.compactArrayLength(8);
  const splitOffsets: number[] = new Array(splitOffsetsLength);
  for (let i = 0; i < splitOffsetsLength; i++) splitOffsets[i] = reader.int64();
  reader.skipTags();
  return { partition, state, leaderId, startOffset, endOffset, sourceEndOffset, lagRecords, lagMs, reason, stopOffset, message, splitOffsets };
}

function readDescribeLinksResponseTopic(reader: Reader, version: number): DescribeLinksResponseTopic {
  const name = reader.compactString();
  const state = reader.compactString();
  const sourceTopicId = reader.uuid();
  const promotedMs = reader.int64();
  const isFailover = reader.bool();
  const partitionsLength = reader.compactArrayLength(61);
  const partitions: DescribeLinksResponsePartition[] = new Array(partitionsLength);
  for (let i = 0; i < partitionsLength; i++) partitions[i] = readDescribeLinksResponsePartition(reader, version);
  let topicId: string = ZERO_UUID;
  for (let tags = reader.tagCount(); tags > 0; tags--) {
    const tag = reader.uvarint();
    const end = reader.tagEnd();
    switch (tag) {
      case 0: {
        topicId = reader.uuid();
        break;
      }
      default:
        reader.skipTo(end);
    }
    reader.expectTagEnd(end);
  }
  return { name, state, sourceTopicId, promotedMs, isFailover, topicId, partitions };
}

function readDescribeLinksResponseMove(reader: Reader, _version: number): DescribeLinksResponseMove {
  const group = reader.compactString();
  const topic = reader.compactString();
  const sourceOffsetsLength = reader.compactArrayLength(8);
  const sourceOffsets: number[] = new Array(sourceOffsetsLength);
  for (let i = 0; i < sourceOffsetsLength; i++) sourceOffsets[i] = reader.int64();
  reader.skipTags();
  return { group, topic, sourceOffsets };
}

function readDescribeLinksResponseReturnedOffset(reader: Reader, _version: number): DescribeLinksResponseReturnedOffset {
  const group = reader.compactString();
  const partition = reader.int32();
  const offset = reader.int64();
  reader.skipTags();
  return { group, partition, offset };
}

function readDescribeLinksResponseReturnedPartition(reader: Reader, _version: number): DescribeLinksResponseReturnedPartition {
  const partition = reader.int32();
  const endOffset = reader.int64();
  const sourceEndOffset = reader.int64();
  const records = reader.int64();
  reader.skipTags();
  return { partition, endOffset, sourceEndOffset, records };
}

function readDescribeLinksResponseReturn(reader: Reader, version: number): DescribeLinksResponseReturn {
  const topic = reader.compactString();
  const offsetsLength = reader.compactArrayLength(14);
  const offsets: DescribeLinksResponseReturnedOffset[] = new Array(offsetsLength);
  for (let i = 0; i < offsetsLength; i++) offsets[i] = readDescribeLinksResponseReturnedOffset(reader, version);
  const partitionsLength = reader.compactArrayLength(29);
  const partitions: DescribeLinksResponseReturnedPartition[] = new Array(partitionsLength);
  for (let i = 0; i < partitionsLength; i++) partitions[i] = readDescribeLinksResponseReturnedPartition(reader, version);
  reader.skipTags();
  return { topic, offsets, partitions };
}

function readDescribeLinksResponseChosenStart(reader: Reader, _version: number): DescribeLinksResponseChosenStart {
  const group = reader.compactString();
  const topic = reader.compactString();
  const partition = reader.int32();
  const offset = reader.int64();
  reader.skipTags();
  return { group, topic, partition, offset };
}

function readDescribeLinksResponseLink(reader: Reader, version: number): DescribeLinksResponseLink {
  const name = reader.compactString();
  const state = reader.compactString();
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
  const options: DescribeLinksResponseOption[] = new Array(optionsLength);
  for (let i = 0; i < optionsLength; i++) options[i] = readDescribeLinksResponseOption(reader, version);
  const sourceClusterId = reader.compactString();
  const createdMs = reader.int64();
  const waitingFor = reader.compactNullableString();
  const problemsLength = reader.compactArrayLength(4);
  const problems: DescribeLinksResponseProblem[] = new Array(problemsLength);
  for (let i = 0; i < problemsLength; i++) problems[i] = readDescribeLinksResponseProblem(reader, version);
  const topicsLength = reader.compactArrayLength(29);
  const topics: DescribeLinksResponseTopic[] = new Array(topicsLength);
  for (let i = 0; i < topicsLength; i++) topics[i] = readDescribeLinksResponseTopic(reader, version);
  let moves: DescribeLinksResponseMove[] = [];
  let returns: DescribeLinksResponseReturn[] = [];
  let starts: DescribeLinksResponseChosenStart[] = [];
  for (let tags = reader.tagCount(); tags > 0; tags--) {
    const tag = reader.uvarint();
    const end = reader.tagEnd();
    switch (tag) {
      case 0: {
        const movesLength = reader.compactArrayLength(4);
        moves = new Array(movesLength);
        for (let i = 0; i < movesLength; i++) moves[i] = readDescribeLinksResponseMove(reader, version);
        break;
      }
      case 1: {
        const returnsLength = reader.compactArrayLength(4);
        returns = new Array(returnsLength);
        for (let i = 0; i < returnsLength; i++) returns[i] = readDescribeLinksResponseReturn(reader, version);
        break;
      }
      case 2: {
        const startsLength = reader.compactArrayLength(15);
        starts = new Array(startsLength);
        for (let i = 0; i < startsLength; i++) starts[i] = readDescribeLinksResponseChosenStart(reader, version);
        break;
      }
      default:
        reader.skipTo(end);
    }
    reader.expectTagEnd(end);
  }
  return { name, state, bootstrapServers, topicPatterns, credentials, bytesPerSecond, acceptsGaps, options, sourceClusterId, createdMs, waitingFor, problems, topics, moves, returns, starts };
}

export function readDescribeLinksResponse(reader: Reader, version: number): DescribeLinksResponse {
  const throttleTimeMs = reader.int32();
  const errorCode = reader.int16();
  const errorMessage = reader.compactNullableString();
  const linksLength = reader.compactArrayLength(28);
  const links: DescribeLinksResponseLink[] = new Array(linksLength);
  for (let i = 0; i < linksLength; i++) links[i] = readDescribeLinksResponseLink(reader, version);
  reader.skipTags();
  return { throttleTimeMs, errorCode, errorMessage, links };
}

function writeDescribeLinksResponseOption(writer: Writer, value: DescribeLinksResponseOptionInput, _version: number): void {
  writer.compactString(value.name);
  writer.compactString(value.value);
  writer.uvarint(0);
}

function writeDescribeLinksResponseProblem(writer: Writer, value: DescribeLinksResponseProblemInput, _version: number): void {
  writer.compactString(value.kind);
  writer.compactString(value.subject);
  writer.compactString(value.message);
  writer.uvarint(0);
}

function writeDescribeLinksResponsePartition(writer: Writer, value: DescribeLinksResponsePartitionInput, _version: number): void {
  writer.int32(value.partition);
  writer.compactString(value.state);
  writer.int32(value.leaderId ?? -1);
  writer.int64(value.startOffset ?? -1);
  writer.int64(value.endOffset ?? -1);
  writer.int64(value.sourceEndOffset ?? -1);
  writer.int64(value.lagRecords ?? -1);
  writer.int64(value.lagMs ?? -1);
  writer.compactNullableString(value.reason ?? null);
  writer.int64(value.stopOffset ?? -1);
  writer.compactNullableString(value.message ?? null);
  const splitOffsets = value.splitOffsets;
  writer.compactArrayLength(splitOffsets.length);
  for (const element of splitOffsets) writer.int64(element);
  writer.uvarint(0);
}

function writeDescribeLinksResponseTopic(writer: Writer, value: DescribeLinksResponseTopicInput, version: number): void {
  writer.compactString(value.name);
  writer.compactString(value.state);
  writer.uuid(value.sourceTopicId);
  writer.int64(value.promotedMs ?? -1);
  writer.bool(value.isFailover ?? false);
  const partitions = value.partitions;
  writer.compactArrayLength(partitions.length);
  for (const element of partitions) writeDescribeLinksResponsePartition(writer, element, version);
  const topicIdSet = value.topicId !== undefined && value.topicId !== ZERO_UUID;
  writer.uvarint(topicIdSet ? 1 : 0);
  if (topicIdSet) {
    const mark = writer.beginTag(0);
    writer.uuid(value.topicId ?? ZERO_UUID);
    writer.endTag(mark);
  }
}

function writeDescribeLinksResponseMove(writer: Writer, value: DescribeLinksResponseMoveInput, _version: number): void {
  writer.compactString(value.group);
  writer.compactString(value.topic);
  const sourceOffsets = value.sourceOffsets;
  writer.compactArrayLength(sourceOffsets.length);
  for (const element of sourceOffsets) writer.int64(element);
  writer.uvarint(0);
}

function writeDescribeLinksResponseReturnedOffset(writer: Writer, value: DescribeLinksResponseReturnedOffsetInput, _version: number): void {
  writer.compactString(value.group);
  writer.int32(value.partition);
  writer.int64(value.offset);
  writer.uvarint(0);
}

function writeDescribeLinksResponseReturnedPartition(writer: Writer, value: DescribeLinksResponseReturnedPartitionInput, _version: number): void {
  writer.int32(value.partition);
  writer.int64(value.endOffset);
  writer.int64(value.sourceEndOffset);
  writer.int64(value.records);
  writer.uvarint(0);
}

function writeDescribeLinksResponseReturn(writer: Writer, value: DescribeLinksResponseReturnInput, version: number): void {
  writer.compactString(value.topic);
  const offsets = value.offsets;
  writer.compactArrayLength(offsets.length);
  for (const element of offsets) writeDescribeLinksResponseReturnedOffset(writer, element, version);
  const partitions = value.partitions;
  writer.compactArrayLength(partitions.length);
  for (const element of partitions) writeDescribeLinksResponseReturnedPartition(writer, element, version);
  writer.uvarint(0);
}

function writeDescribeLinksResponseChosenStart(writer: Writer, value: DescribeLinksResponseChosenStartInput, _version: number): void {
  writer.compactString(value.group);
  writer.compactString(value.topic);
  writer.int32(value.partition);
  writer.int64(value.offset);
  writer.uvarint(0);
}

function writeDescribeLinksResponseLink(writer: Writer, value: DescribeLinksResponseLinkInput, version: number): void {
  writer.compactString(value.name);
  writer.compactString(value.state);
  const bootstrapServers = value.bootstrapServers;
  writer.compactArrayLength(bootstrapServers.length);
  for (const element of bootstrapServers) writer.compactString(element);
  const topicPatterns = value.topicPatterns;
  writer.compactArrayLength(topicPatterns.length);
  for (const element of topicPatterns) writer.compactString(element);
  writer.compactString(value.credentials);
  writer.int64(value.bytesPerSecond);
  writer.bool(value.acceptsGaps);
  const options = value.options;
  writer.compactArrayLength(options.length);
  for (const element of options) writeDescribeLinksResponseOption(writer, element, version);
  writer.compactString(value.sourceClusterId);
  writer.int64(value.createdMs);
  writer.compactNullableString(value.waitingFor ?? null);
  const problems = value.problems;
  writer.compactArrayLength(problems.length);
  for (const element of problems) writeDescribeLinksResponseProblem(writer, element, version);
  const topics = value.topics;
  writer.compactArrayLength(topics.length);
  for (const element of topics) writeDescribeLinksResponseTopic(writer, element, version);
  const movesSet = value.moves !== undefined && value.moves.length > 0;
  const returnsSet = value.returns !== undefined && value.returns.length > 0;
  const startsSet = value.starts !== undefined && value.starts.length > 0;
  writer.uvarint((movesSet ? 1 : 0) + (returnsSet ? 1 : 0) + (startsSet ? 1 : 0));
  if (movesSet) {
    const mark = writer.beginTag(0);
    const moves = value.moves ?? [];
    writer.compactArrayLength(moves.length);
    for (const element of moves) writeDescribeLinksResponseMove(writer, element, version);
    writer.endTag(mark);
  }
  if (returnsSet) {
    const mark = writer.beginTag(1);
    const returns = value.returns ?? [];
    writer.compactArrayLength(returns.length);
    for (const element of returns) writeDescribeLinksResponseReturn(writer, element, version);
    writer.endTag(mark);
  }
  if (startsSet) {
    const mark = writer.beginTag(2);
    const starts = value.starts ?? [];
    writer.compactArrayLength(starts.length);
    for (const element of starts) writeDescribeLinksResponseChosenStart(writer, element, version);
    writer.endTag(mark);
  }
}

export function writeDescribeLinksResponse(writer: Writer, value: DescribeLinksResponseInput, version: number): void {
  writer.int32(value.throttleTimeMs ?? 0);
  writer.errorCode(value.errorCode);
  writer.compactNullableString(value.errorMessage ?? null);
  const links = value.links;
  writer.compactArrayLength(links.length);
  for (const element of links) writeDescribeLinksResponseLink(writer, element, version);
  writer.uvarint(0);
}

export const describeLinksApi: Api<DescribeLinksRequest, DescribeLinksRequestInput, DescribeLinksResponse, DescribeLinksResponseInput> = defineApi({
  name: 'DescribeLinks',
  apiKey: 252,
  minVersion: 0,
  maxVersion: 0,
  flexibleFrom: 0,
  readRequest: readDescribeLinksRequest,
  writeRequest: writeDescribeLinksRequest,
  readResponse: readDescribeLinksResponse,
  writeResponse: writeDescribeLinksResponse,
});
