// Generated from the schema by `npm run generate`. Do not edit.

import { type Api, defineApi } from '../api.ts';
import type { Reader } from '../reader.ts';
import type { Writer } from '../writer.ts';

/** Versions 0 to 0. */
export interface DescribeGroupProgressRequest {
  readonly groupId: string;
}

export interface DescribeGroupProgressRequestInput {
  readonly groupId: string;
}

export function readDescribeGroupProgressRequest(reader: Reader, _version: number): DescribeGroupProgressRequest {
  const groupId = reader.compactString();
  reader.skipTags();
  return { groupId };
}

export function writeDescribeGroupProgressRequest(writer: Writer, value: DescribeGroupProgressRequestInput, _version: number): void {
  writer.compactString(value.groupId);
  writer.uvarint(0);
}

export interface DescribeGroupProgressResponseCommitTime {
  readonly topic: string;
  readonly partition: number;
  readonly committedMs: number;
}

export interface DescribeGroupProgressResponseCommitTimeInput {
  readonly topic: string;
  readonly partition: number;
  readonly committedMs: number | bigint;
}

export interface DescribeGroupProgressResponseStandingPartition {
  readonly partition: number;
  readonly offset: number;
  readonly sinceMs: number;
}

export interface DescribeGroupProgressResponseStandingPartitionInput {
  readonly partition: number;
  readonly offset: number | bigint;
  readonly sinceMs: number | bigint;
}

export interface DescribeGroupProgressResponseLagSample {
  readonly timeMs: number;
  readonly topic: string;
  readonly lag: number;
  readonly committed: number;
  readonly end: number;
  readonly standing: readonly DescribeGroupProgressResponseStandingPartition[];
}

export interface DescribeGroupProgressResponseLagSampleInput {
  readonly timeMs: number | bigint;
  readonly topic: string;
  readonly lag: number | bigint;
  readonly committed: number | bigint;
  readonly end: number | bigint;
  readonly standing: readonly DescribeGroupProgressResponseStandingPartitionInput[];
}

export interface DescribeGroupProgressResponseDeliveredRange {
  readonly first: number;
  readonly last: number;
  readonly deliveries: number;
}

export interface DescribeGroupProgressResponseDeliveredRangeInput {
  readonly first: number | bigint;
  readonly last: number | bigint;
  readonly deliveries: number;
}

export interface DescribeGroupProgressResponsePartitionDeliveries {
  readonly topic: string;
  readonly partition: number;
  readonly delayed: number;
  readonly worst: readonly DescribeGroupProgressResponseDeliveredRange[];
}

export interface DescribeGroupProgressResponsePartitionDeliveriesInput {
  readonly topic: string;
  readonly partition: number;
  readonly delayed: number;
  readonly worst: readonly DescribeGroupProgressResponseDeliveredRangeInput[];
}

export interface DescribeGroupProgressResponseMemberJoin {
  readonly timeMs: number;
  readonly host: string;
}

export interface DescribeGroupProgressResponseMemberJoinInput {
  readonly timeMs: number | bigint;
  readonly host: string;
}

/** Versions 0 to 0. */
export interface DescribeGroupProgressResponse {
  readonly throttleTimeMs: number;
  readonly errorCode: number;
  readonly timeMs: number;
  readonly commitTimes: readonly DescribeGroupProgressResponseCommitTime[];
  readonly lagSamples: readonly DescribeGroupProgressResponseLagSample[];
  readonly deliveries: readonly DescribeGroupProgressResponsePartitionDeliveries[];
  readonly joins: readonly DescribeGroupProgressResponseMemberJoin[];
  readonly emptySinceMs: number;
}

export interface DescribeGroupProgressResponseInput {
  readonly throttleTimeMs?: number | undefined;
  readonly errorCode: number;
  readonly timeMs?: number | bigint | undefined;
  readonly commitTimes: readonly DescribeGroupProgressResponseCommitTimeInput[];
  readonly lagSamples: readonly DescribeGroupProgressResponseLagSampleInput[];
  readonly deliveries: readonly DescribeGroupProgressResponsePartitionDeliveriesInput[];
  readonly joins?: readonly DescribeGroupProgressResponseMemberJoinInput[] | undefined;
  readonly emptySinceMs?: number | bigint | undefined;
}

function readDescribeGroupProgressResponseCommitTime(reader: Reader, _version: number): DescribeGroupProgressResponseCommitTime {
  const topic = reader.compactString();
  const partition = reader.int32();
  const committedMs = reader.int64();
  reader.skipTags();
  return { topic, partition, committedMs };
}

function readDescribeGroupProgressResponseStandingPartition(reader: Reader, _version: number): DescribeGroupProgressResponseStandingPartition {
  const partition = reader.int32();
  const offset = reader.int64();
  const sinceMs = reader.int64();
  reader.skipTags();
  return { partition, offset, sinceMs };
}

function readDescribeGroupProgressResponseLagSample(reader: Reader, version: number): DescribeGroupProgressResponseLagSample {
  const timeMs = reader.int64();
  const topic = reader.compactString();
  const lag = reader.int64();
  const committed = reader.int64();
  const endField = reader.int64();
  const standingLength = reader.compactArrayLength(21);
  const standing: DescribeGroupProgressResponseStandingPartition[] = new Array(standingLength);
  for (let i = 0; i < standingLength; i++) standing[i] = readDescribeGroupProgressResponseStandingPartition(reader, version);
  reader.skipTags();
  return { timeMs, topic, lag, committed, end: endField, standing };
}

function readDescribeGroupProgressResponseDeliveredRange(reader: Reader, _version: number): DescribeGroupProgressResponseDeliveredRange {
  const first = reader.int64();
  const last = reader.int64();
  const deliveries = reader.int16();
  reader.skipTags();
  return { first, last, deliveries };
}

function readDescribeGroupProgressResponsePartitionDeliveries(reader: Reader, version: number): DescribeGroupProgressResponsePartitionDeliveries {
  const topic = reader.compactString();
  const partition = reader.int32();
  const delayed = reader.int32();
  const worstLength = reader.compactArrayLength(19);
  const worst: DescribeGroupProgressResponseDeliveredRange[] = new Array(worstLength);
  for (let i = 0; i < worstLength; i++) worst[i] = readDescribeGroupProgressResponseDeliveredRange(reader, version);
  reader.skipTags();
  return { topic, partition, delayed, worst };
}

function readDescribeGroupProgressResponseMemberJoin(reader: Reader, _version: number): DescribeGroupProgressResponseMemberJoin {
  const timeMs = reader.int64();
  const host = reader.compactString();
  reader.skipTags();
  return { timeMs, host };
}

export function readDescribeGroupProgressResponse(reader: Reader, version: number): DescribeGroupProgressResponse {
  const throttleTimeMs = reader.int32();
  const errorCode = reader.int16();
  const timeMs = reader.int64();
  const commitTimesLength = reader.compactArrayLength(14);
  const commitTimes: DescribeGroupProgressResponseCommitTime[] = new Array(commitTimesLength);
  for (let i = 0; i < commitTimesLength; i++) commitTimes[i] = readDescribeGroupProgressResponseCommitTime(reader, version);
  const lagSamplesLength = reader.compactArrayLength(35);
  const lagSamples: DescribeGroupProgressResponseLagSample[] = new Array(lagSamplesLength);
  for (let i = 0; i < lagSamplesLength; i++) lagSamples[i] = readDescribeGroupProgressResponseLagSample(reader, version);
  const deliveriesLength = reader.compactArrayLength(11);
  const deliveries: DescribeGroupProgressResponsePartitionDeliveries[] = new Array(deliveriesLength);
  for (let i = 0; i < deliveriesLength; i++) deliveries[i] = readDescribeGroupProgressResponsePartitionDeliveries(reader, version);
  let joins: DescribeGroupProgressResponseMemberJoin[] = [];
  let emptySinceMs: number = -1;
  for (let tags = reader.tagCount(); tags > 0; tags--) {
    const tag = reader.uvarint();
    const end = reader.tagEnd();
    switch (tag) {
      case 0: {
        const joinsLength = reader.compactArrayLength(10);
        joins = new Array(joinsLength);
        for (let i = 0; i < joinsLength; i++) joins[i] = readDescribeGroupProgressResponseMemberJoin(reader, version);
        break;
      }
      case 1: {
        emptySinceMs = reader.int64();
        break;
      }
      default:
        reader.skipTo(end);
    }
    reader.expectTagEnd(end);
  }
  return { throttleTimeMs, errorCode, timeMs, commitTimes, lagSamples, deliveries, joins, emptySinceMs };
}

function writeDescribeGroupProgressResponseCommitTime(writer: Writer, value: DescribeGroupProgressResponseCommitTimeInput, _version: number): void {
  writer.compactString(value.topic);
  writer.int32(value.partition);
  writer.int64(value.committedMs);
  writer.uvarint(0);
}

function writeDescribeGroupProgressResponseStandingPartition(writer: Writer, value: DescribeGroupProgressResponseStandingPartitionInput, _version: number): void {
  writer.int32(value.partition);
  writer.int64(value.offset);
  writer.int64(value.sinceMs);
  writer.uvarint(0);
}

function writeDescribeGroupProgressResponseLagSample(writer: Writer, value: DescribeGroupProgressResponseLagSampleInput, version: number): void {
  writer.int64(value.timeMs);
  writer.compactString(value.topic);
  writer.int64(value.lag);
  writer.int64(value.committed);
  writer.int64(value.end);
  const standing = value.standing;
  writer.compactArrayLength(standing.length);
  for (const element of standing) writeDescribeGroupProgressResponseStandingPartition(writer, element, version);
  writer.uvarint(0);
}

function writeDescribeGroupProgressResponseDeliveredRange(writer: Writer, value: DescribeGroupProgressResponseDeliveredRangeInput, _version: number): void {
  writer.int64(value.first);
  writer.int64(value.last);
  writer.int16(value.deliveries);
  writer.uvarint(0);
}

function writeDescribeGroupProgressResponsePartitionDeliveries(writer: Writer, value: DescribeGroupProgressResponsePartitionDeliveriesInput, version: number): void {
  writer.compactString(value.topic);
  writer.int32(value.partition);
  writer.int32(value.delayed);
  const worst = value.worst;
  writer.compactArrayLength(worst.length);
  for (const element of worst) writeDescribeGroupProgressResponseDeliveredRange(writer, element, version);
  writer.uvarint(0);
}

function writeDescribeGroupProgressResponseMemberJoin(writer: Writer, value: DescribeGroupProgressResponseMemberJoinInput, _version: number): void {
  writer.int64(value.timeMs);
  writer.compactString(value.host);
  writer.uvarint(0);
}

export function writeDescribeGroupProgressResponse(writer: Writer, value: DescribeGroupProgressResponseInput, version: number): void {
  writer.int32(value.throttleTimeMs ?? 0);
  writer.errorCode(value.errorCode);
  writer.int64(value.timeMs ?? -1);
  const commitTimes = value.commitTimes;
  writer.compactArrayLength(commitTimes.length);
  for (const element of commitTimes) writeDescribeGroupProgressResponseCommitTime(writer, element, version);
  const lagSamples = value.lagSamples;
  writer.compactArrayLength(lagSamples.length);
  for (const element of lagSamples) writeDescribeGroupProgressResponseLagSample(writer, element, version);
  const deliveries = value.deliveries;
  writer.compactArrayLength(deliveries.length);
  for (const element of deliveries) writeDescribeGroupProgressResponsePartitionDeliveries(writer, element, version);
  const joinsSet = value.joins !== undefined && value.joins.length > 0;
  const emptySinceMsSet = value.emptySinceMs !== undefined && Number(value.emptySinceMs) !== -1;
  writer.uvarint((joinsSet ? 1 : 0) + (emptySinceMsSet ? 1 : 0));
  if (joinsSet) {
    const mark = writer.beginTag(0);
    const joins = value.joins ?? [];
    writer.compactArrayLength(joins.length);
    for (const element of joins) writeDescribeGroupProgressResponseMemberJoin(writer, element, version);
    writer.endTag(mark);
  }
  if (emptySinceMsSet) {
    const mark = writer.beginTag(1);
    writer.int64(value.emptySinceMs ?? -1);
    writer.endTag(mark);
  }
}

export const describeGroupProgressApi: Api<DescribeGroupProgressRequest, DescribeGroupProgressRequestInput, DescribeGroupProgressResponse, DescribeGroupProgressResponseInput> = defineApi({
  name: 'DescribeGroupProgress',
  apiKey: 255,
  minVersion: 0,
  maxVersion: 0,
  flexibleFrom: 0,
  readRequest: readDescribeGroupProgressRequest,
  writeRequest: writeDescribeGroupProgressRequest,
  readResponse: readDescribeGroupProgressResponse,
  writeResponse: writeDescribeGroupProgressResponse,
});
