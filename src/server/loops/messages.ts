import type { ServerOptions } from '../../config/index.ts';
import type { MetricsQuery } from '../../http/index.ts';

/** What a node tells its further event loops. If the channel ends without `stop`, the node has died. */
export type ToLoop =
  | { readonly kind: 'start'; readonly loop: number; readonly options: ServerOptions }
  | { readonly kind: 'metrics'; readonly id: number; readonly query: MetricsQuery }
  | { readonly kind: 'stop' };

export type FromLoop =
  /** It can be told to start. `port`: see ReservedPort. */
  | { readonly kind: 'loaded'; readonly port: number }
  /** It serves clients. */
  | { readonly kind: 'started' }
  /** A piece of the page of metrics; the last one is empty. */
  | { readonly kind: 'metrics'; readonly id: number; readonly text: string };
