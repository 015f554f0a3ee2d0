import type { ServerOptions } from '../../config/index.ts';
import type { MetricsQuery } from '../../http/index.ts';

/** Messages from a node to its additional event loops. If the channel closes without `stop`, the node has died. */
export type ToLoop =
  | { readonly kind: 'start'; readonly loop: number; readonly options: ServerOptions }
  | { readonly kind: 'metrics'; readonly id: number; readonly query: MetricsQuery }
  | { readonly kind: 'stop' };

export type FromLoop =
  /** The process is ready for `start`. `port`: see ReservedPort. */
  | { readonly kind: 'loaded'; readonly port: number }
  /** The event loop serves clients. */
  | { readonly kind: 'started' }
  /** A chunk of the metrics page; the last chunk is empty. */
  | { readonly kind: 'metrics'; readonly id: number; readonly text: string };
