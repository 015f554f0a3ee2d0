// Generated from the schema by `npm run generate`. Do not edit.

import { type Api, defineApi } from '../api.ts';
import type { Reader } from '../reader.ts';
import type { Writer } from '../writer.ts';

export interface StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode {
  readonly name: string;
  readonly nodeType: number;
  readonly sourceTopics: readonly string[];
  readonly sinkTopic: string | null;
  readonly stores: readonly string[];
  readonly successors: readonly string[];
}

export interface StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNodeInput {
  readonly name: string;
  readonly nodeType: number;
  readonly sourceTopics: readonly string[];
  readonly sinkTopic?: string | null | undefined;
  readonly stores: readonly string[];
  readonly successors: readonly string[];
}

export interface StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology {
  readonly subtopologyId: string;
  readonly nodes: readonly StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode[];
}

export interface StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopologyInput {
  readonly subtopologyId: string;
  readonly nodes: readonly StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNodeInput[];
}

export interface StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore {
  readonly source: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode;
  readonly processor: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode;
}

export interface StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStoreInput {
  readonly source: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNodeInput;
  readonly processor: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNodeInput;
}

export interface StreamsGroupTopologyDescriptionUpdateRequestTopologyDescription {
  readonly subtopologies: readonly StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology[];
  readonly globalStores: readonly StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore[];
}

export interface StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionInput {
  readonly subtopologies: readonly StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopologyInput[];
  readonly globalStores: readonly StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStoreInput[];
}

/** Versions 0 to 0. */
export interface StreamsGroupTopologyDescriptionUpdateRequest {
  readonly groupId: string;
  readonly memberId: string;
  readonly topologyEpoch: number;
  readonly topologyDescription: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescription;
}

export interface StreamsGroupTopologyDescriptionUpdateRequestInput {
  readonly groupId: string;
  readonly memberId: string;
  readonly topologyEpoch: number;
  readonly topologyDescription: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionInput;
}

function readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode(reader: Reader, _version: number): StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode {
  const name = reader.compactString();
  const nodeType = reader.int8();
  const sourceTopicsLength = reader.compactArrayLength(1);
  const sourceTopics: string[] = new Array(sourceTopicsLength);
  for (let i = 0; i < sourceTopicsLength; i++) sourceTopics[i] = reader.compactString();
  const sinkTopic = reader.compactNullableString();
  const storesLength = reader.compactArrayLength(1);
  const stores: string[] = new Array(storesLength);
  for (let i = 0; i < storesLength; i++) stores[i] = reader.compactString();
  const successorsLength = reader.compactArrayLength(1);
  const successors: string[] = new Array(successorsLength);
  for (let i = 0; i < successorsLength; i++) successors[i] = reader.compactString();
  reader.skipTags();
  return { name, nodeType, sourceTopics, sinkTopic, stores, successors };
}

function readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology(reader: Reader, version: number): StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology {
  const subtopologyId = reader.compactString();
  const nodesLength = reader.compactArrayLength(7);
  const nodes: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode[] = new Array(nodesLength);
  for (let i = 0; i < nodesLength; i++) nodes[i] = readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode(reader, version);
  reader.skipTags();
  return { subtopologyId, nodes };
}

function readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore(reader: Reader, version: number): StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore {
  const source = readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode(reader, version);
  const processor = readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode(reader, version);
  reader.skipTags();
  return { source, processor };
}

function readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescription(reader: Reader, version: number): StreamsGroupTopologyDescriptionUpdateRequestTopologyDescription {
  const subtopologiesLength = reader.compactArrayLength(3);
  const subtopologies: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology[] = new Array(subtopologiesLength);
  for (let i = 0; i < subtopologiesLength; i++) subtopologies[i] = readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology(reader, version);
  const globalStoresLength = reader.compactArrayLength(15);
  const globalStores: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore[] = new Array(globalStoresLength);
  for (let i = 0; i < globalStoresLength; i++) globalStores[i] = readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore(reader, version);
  reader.skipTags();
  return { subtopologies, globalStores };
}

export function readStreamsGroupTopologyDescriptionUpdateRequest(reader: Reader, version: number): StreamsGroupTopologyDescriptionUpdateRequest {
  const groupId = reader.compactString();
  const memberId = reader.compactString();
  const topologyEpoch = reader.int32();
  const topologyDescription = readStreamsGroupTopologyDescriptionUpdateRequestTopologyDescription(reader, version);
  reader.skipTags();
  return { groupId, memberId, topologyEpoch, topologyDescription };
}

function writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode(writer: Writer, value: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNodeInput, _version: number): void {
  writer.compactString(value.name);
  writer.int8(value.nodeType);
  const sourceTopics = value.sourceTopics;
  writer.compactArrayLength(sourceTopics.length);
  for (const element of sourceTopics) writer.compactString(element);
  writer.compactNullableString(value.sinkTopic ?? null);
  const stores = value.stores;
  writer.compactArrayLength(stores.length);
  for (const element of stores) writer.compactString(element);
  const successors = value.successors;
  writer.compactArrayLength(successors.length);
  for (const element of successors) writer.compactString(element);
  writer.uvarint(0);
}

function writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology(writer: Writer, value: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopologyInput, version: number): void {
  writer.compactString(value.subtopologyId);
  const nodes = value.nodes;
  writer.compactArrayLength(nodes.length);
  for (const element of nodes) writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode(writer, element, version);
  writer.uvarint(0);
}

function writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore(writer: Writer, value: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStoreInput, version: number): void {
  const source = value.source;
  writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode(writer, source, version);
  const processor = value.processor;
  writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode(writer, processor, version);
  writer.uvarint(0);
}

function writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescription(writer: Writer, value: StreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionInput, version: number): void {
  const subtopologies = value.subtopologies;
  writer.compactArrayLength(subtopologies.length);
  for (const element of subtopologies) writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology(writer, element, version);
  const globalStores = value.globalStores;
  writer.compactArrayLength(globalStores.length);
  for (const element of globalStores) writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore(writer, element, version);
  writer.uvarint(0);
}

export function writeStreamsGroupTopologyDescriptionUpdateRequest(writer: Writer, value: StreamsGroupTopologyDescriptionUpdateRequestInput, version: number): void {
  writer.compactString(value.groupId);
  writer.compactString(value.memberId);
  writer.int32(value.topologyEpoch);
  const topologyDescription = value.topologyDescription;
  writeStreamsGroupTopologyDescriptionUpdateRequestTopologyDescription(writer, topologyDescription, version);
  writer.uvarint(0);
}

/** Versions 0 to 0. */
export interface StreamsGroupTopologyDescriptionUpdateResponse {
  readonly throttleTimeMs: number;
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

export interface StreamsGroupTopologyDescriptionUpdateResponseInput {
  readonly throttleTimeMs?: number | undefined;
  readonly errorCode: number;
  readonly errorMessage?: string | null | undefined;
}

export function readStreamsGroupTopologyDescriptionUpdateResponse(reader: Reader, _version: number): StreamsGroupTopologyDescriptionUpdateResponse {
  const throttleTimeMs = reader.int32();
  const errorCode = reader.int16();
  const errorMessage = reader.compactNullableString();
  reader.skipTags();
  return { throttleTimeMs, errorCode, errorMessage };
}

export function writeStreamsGroupTopologyDescriptionUpdateResponse(writer: Writer, value: StreamsGroupTopologyDescriptionUpdateResponseInput, _version: number): void {
  writer.int32(value.throttleTimeMs ?? 0);
  writer.errorCode(value.errorCode);
  writer.compactNullableString(value.errorMessage ?? null);
  writer.uvarint(0);
}

export const streamsGroupTopologyDescriptionUpdateApi: Api<StreamsGroupTopologyDescriptionUpdateRequest, StreamsGroupTopologyDescriptionUpdateRequestInput, StreamsGroupTopologyDescriptionUpdateResponse, StreamsGroupTopologyDescriptionUpdateResponseInput> = defineApi({
  name: 'StreamsGroupTopologyDescriptionUpdate',
  apiKey: 93,
  minVersion: 0,
  maxVersion: 0,
  flexibleFrom: 0,
  readRequest: readStreamsGroupTopologyDescriptionUpdateRequest,
  writeRequest: writeStreamsGroupTopologyDescriptionUpdateRequest,
  readResponse: readStreamsGroupTopologyDescriptionUpdateResponse,
  writeResponse: writeStreamsGroupTopologyDescriptionUpdateResponse,
});
