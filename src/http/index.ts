export type { HttpAccess } from './access.ts';
export type { MetricsQuery } from './metrics-query.ts';
export { startHttp } from './server.ts';
export type { HttpOptions, HttpServer, NextNode } from './types.ts';
