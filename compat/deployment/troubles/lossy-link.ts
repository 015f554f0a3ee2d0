// Loaded into a node with --import. Once the file LOSSY_LINK names a port and a size, the node's connections to that
// port deliver nothing from their first larger write on, as TCP does when such packets are dropped.
import { readFileSync } from 'node:fs';
import { Socket } from 'node:net';

let fault: { readonly port?: number; readonly bytesMax?: number } = {};
setInterval(() => {
  fault = JSON.parse(readFileSync(process.env['LOSSY_LINK']!, 'utf8') || '{}');
}, 200).unref();

const stalled = new WeakSet<Socket>();
const { write } = Socket.prototype;
Socket.prototype.write = function (this: Socket, ...given: Parameters<typeof write>): boolean {
  const stallIfDropped = (): void => {
    const { port = -1, bytesMax = 0 } = fault;
    if (this.remotePort !== port || given[0].length <= bytesMax || stalled.has(this)) return;
    stalled.add(this);
    this.cork();
  };
  // The port is known only once the socket is connected.
  if (this.connecting) {
    this.cork();
    this.once('connect', stallIfDropped).once('connect', () => this.uncork());
  } else stallIfDropped();
  return write.apply(this, given);
} as typeof write;
