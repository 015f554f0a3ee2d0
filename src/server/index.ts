export type { ServerDependencies } from './assembly/context.ts';
export * from './package.ts';
export { runServer } from './process/run.ts';
export { type Server, startServer } from './server.ts';
