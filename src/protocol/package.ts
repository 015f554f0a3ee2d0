// The entry `chronik-stream/protocol` of the npm package: what the manual names, and nothing else.
export type { Api } from './api.ts';
export { CodecError } from './codec-error.ts';
export { ApiKey, loadApi } from './generated/load-api.ts';
export { readRequestHeader, readResponseHeader, writeRequestHeader, writeResponseHeader } from './headers.ts';
export { Reader } from './reader.ts';
export { Writer } from './writer.ts';
