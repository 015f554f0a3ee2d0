// Generated from the schema by `npm run generate`. Do not edit.

import { type Api, defineApi } from '../api.ts';
import type { Reader } from '../reader.ts';
import type { Writer } from '../writer.ts';

/** Versions 0 to 0. */
export interface DeleteLinkRequest {
  readonly name: string;
  readonly deletesCopies: boolean;
}

export interface DeleteLinkRequestInput {
  readonly name: string;
  readonly deletesCopies?: boolean | undefined;
}

export function readDeleteLinkRequest(reader: Reader, _version: number): DeleteLinkRequest {
  const name = reader.compactString();
  const deletesCopies = reader.bool();
  reader.skipTags();
  return { name, deletesCopies };
}

export function writeDeleteLinkRequest(writer: Writer, value: DeleteLinkRequestInput, _version: number): void {
  writer.compactString(value.name);
  writer.bool(value.deletesCopies ?? false);
  writer.uvarint(0);
}

/** Versions 0 to 0. */
export interface DeleteLinkResponse {
  readonly throttleTimeMs: number;
  readonly errorCode: number;
  readonly errorMessage: string | null;
  readonly deletedTopics: readonly string[];
}

export interface DeleteLinkResponseInput {
  readonly throttleTimeMs?: number | undefined;
  readonly errorCode: number;
  readonly errorMessage?: string | null | undefined;
  readonly deletedTopics: readonly string[];
}

export function readDeleteLinkResponse(reader: Reader, _version: number): DeleteLinkResponse {
  const throttleTimeMs = reader.int32();
  const errorCode = reader.int16();
  const errorMessage = reader.compactNullableString();
  const deletedTopicsLength = reader.compactArrayLength(1);
  const deletedTopics: string[] = new Array(deletedTopicsLength);
  for (let i = 0; i < deletedTopicsLength; i++) deletedTopics[i] = reader.compactString();
  reader.skipTags();
  return { throttleTimeMs, errorCode, errorMessage, deletedTopics };
}

export function writeDeleteLinkResponse(writer: Writer, value: DeleteLinkResponseInput, _version: number): void {
  writer.int32(value.throttleTimeMs ?? 0);
  writer.errorCode(value.errorCode);
  writer.compactNullableString(value.errorMessage ?? null);
  const deletedTopics = value.deletedTopics;
  writer.compactArrayLength(deletedTopics.length);
  for (const element of deletedTopics) writer.compactString(element);
  writer.uvarint(0);
}

export const deleteLinkApi: Api<DeleteLinkRequest, DeleteLinkRequestInput, DeleteLinkResponse, DeleteLinkResponseInput> = defineApi({
  name: 'DeleteLink',
  apiKey: 254,
  minVersion: 0,
  maxVersion: 0,
  flexibleFrom: 0,
  readRequest: readDeleteLinkRequest,
  writeRequest: writeDeleteLinkRequest,
  readResponse: readDeleteLinkResponse,
  writeResponse: writeDeleteLinkResponse,
});
