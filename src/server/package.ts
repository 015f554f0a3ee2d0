// The entry `chronik-stream` of the npm package: what the manual names, and nothing else.
export type { Logger } from '../base/index.ts';
export { ConfigError } from '../config/index.ts';
export { Chronik } from './chronik.ts';
export type { ChronikOptions, ChronikTopic } from './options.ts';
export { StartError } from './start-error.ts';
