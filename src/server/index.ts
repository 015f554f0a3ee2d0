export type { Logger } from '../base/index.ts';
export { ConfigError } from '../config/index.ts';
export type { ServerDependencies } from './assembly/context.ts';
export { Chronik } from './chronik.ts';
export type { ChronikOptions, ChronikTopic } from './options.ts';
export { runServer } from './process/run.ts';
export { type Server, startServer } from './server.ts';
export { StartError } from './start-error.ts';
