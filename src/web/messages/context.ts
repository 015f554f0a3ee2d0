import { Limiter } from '../../base/index.ts';
import type { WebHost } from '../api/index.ts';
import { Decoder, Encoder } from '../decoding/index.ts';

/** Of searches at the same time; others wait. */
const SEARCHES_MAX = 4;

/** What the routes for records share, for all users. */
export interface MessagesContext {
  readonly decoder: Decoder;
  readonly encoder: Encoder;
  readonly searches: Limiter;
}

export function createContext({ schemas }: WebHost): MessagesContext {
  return { decoder: new Decoder(schemas), encoder: new Encoder(schemas), searches: new Limiter(SEARCHES_MAX) };
}
