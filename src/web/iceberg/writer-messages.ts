// Messages between the web process and the process that writes tables.
import type { ChannelMessage, LogFields } from '../../base/index.ts';
import type { SchemaMethods } from '../../schemas/index.ts';
import type { NodeFacts, NodeQuestions } from '../api/index.ts';

/**
 * Memory limit of DuckDB, which writes to disk what is more. A small container lowers the size of appends instead: a
 * record that does not fit into this limit loses its columns for good.
 */
export const ENGINE_BYTES = 384 * 1024 * 1024;

export interface WriterStart {
  readonly kind: 'start';
  readonly facts: NodeFacts;
  /** An empty folder for temporary files. */
  readonly folder: string;
}

export type ToWriter = WriterStart | ChannelMessage;

export interface WriterHost extends SchemaMethods {
  /** Passes a request on to the server process. */
  readonly ask: (question: { readonly name: keyof NodeQuestions; readonly parameter: unknown }) => unknown;
  readonly warn: (line: { readonly fields: LogFields; readonly message: string }) => void;
}
