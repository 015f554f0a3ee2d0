export type { Logger } from '../base/index.ts';
export { ConfigError } from '../config/index.ts';
export { Chronik } from './chronik.ts';
export type { ChronikOptions, ChronikTopic } from './options.ts';
export { runServer } from './process/run.ts';
export { type Server, type ServerDependencies, startServer } from './server.ts';
export { StartError } from './start-error.ts';
