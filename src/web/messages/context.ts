import { RecordSides, type SchemaSource } from '../../decoding/index.ts';
import { FairLimiter, type WebHost } from '../api/index.ts';

/** Of searches at the same time; others wait. */
const SEARCHES_MAX = 4;

/** What the routes for records share, for all users. */
export interface MessagesContext {
  readonly schemas: SchemaSource;
  readonly host: WebHost;
  readonly ownNode: WebHost['ownNode'];
  readonly sides: RecordSides;
  readonly searches: FairLimiter;
}

export function createContext(host: WebHost): MessagesContext {
  const { schemas, ownNode } = host;
  return { host, schemas, ownNode, sides: new RecordSides(schemas), searches: new FairLimiter(SEARCHES_MAX) };
}
