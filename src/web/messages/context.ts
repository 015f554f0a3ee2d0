import { Limiter } from '../../base/index.ts';
import type { WebServices } from '../api/index.ts';
import { Decoder, Encoder } from '../decoding/index.ts';
import { Scanner } from '../scan/index.ts';

/** Of searches at the same time; others wait. */
const SEARCHES_MAX = 4;

/** What the routes for records share. */
export interface MessagesContext {
  readonly services: WebServices;
  readonly decoder: Decoder;
  readonly encoder: Encoder;
  readonly scanner: Scanner;
  readonly searches: Limiter;
}

export function createContext(services: WebServices): MessagesContext {
  return {
    services,
    decoder: new Decoder(services.schemas),
    encoder: new Encoder(services.schemas),
    scanner: new Scanner(services),
    searches: new Limiter(SEARCHES_MAX),
  };
}
