export { timeoutMsMax } from './engines.ts';
export { type QueryEvent, runQuery } from './hints.ts';
export type { EngineQuery, PostgresRequest, PostgresSession, SqlColumn } from './messages.ts';
export { sqlModule } from './module.ts';
export { POSTGRES_VERSION } from './postgres/server-version.ts';
export { type Token, tokensOf } from './postgres/tokens.ts';
export { typeFor } from './postgres/types.ts';
export { counted, Fields, int16, int32, isBinaryAt, message, protocolError, sized } from './postgres/wire.ts';
export { SqlError, stateError } from './sql-error.ts';
