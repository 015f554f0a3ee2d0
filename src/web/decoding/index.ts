export { EncodeError } from './byte-writer.ts';
export { Decimal } from './decimal.ts';
export { Decoder } from './decoder.ts';
export { type EncodeOptions, Encoder } from './encoder.ts';
export { parseJson, toJson } from './json.ts';
export { schemaFingerprint } from './schema-codecs.ts';
export { type Decoded, FORMATS, type Format } from './types.ts';
