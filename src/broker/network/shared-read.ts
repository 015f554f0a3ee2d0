import { Socket } from 'node:net';
import { freeOwnMemory } from '../../base/index.ts';
import type { ClientSocket } from './client-socket.ts';

/** Receives the bytes of a socket. */
export interface ByteReader {
  /** `buffer` holds `length` bytes, and is only valid during this call. */
  onBytes(buffer: Buffer, length: number): void;
  /** Buffer for the next read of this socket; undefined: the shared buffer. */
  readTarget(): Buffer | undefined;
}

/**
 * Reads an accepted socket into a buffer that all sockets share, or directly into the buffer that the reader provides.
 *
 * The usual 'data' event allocates up to 64 KB for each read of each socket. `net` can read into a given buffer
 * (`onread`), but only for sockets that it connects itself. Therefore the handle of an accepted socket is moved to a
 * new Socket, as when a socket is passed between processes. A stream without a handle uses 'data' events.
 * `onFallback` is called if an encrypted socket has to keep using them.
 */
export function readShared(
  accepted: ClientSocket,
  shared: Buffer,
  reader: ByteReader,
  onFallback: () => void,
): ClientSocket {
  const holder = accepted as unknown as { _handle?: object | null; encrypted?: boolean };
  const handle = holder._handle;
  // The handle of an encrypted connection belongs to the socket that decrypts it.
  if (handle === null || handle === undefined || holder.encrypted === true) {
    accepted.on('data', (chunk: Buffer) => {
      // Not earlier, because a request may wait in the stream since the handshake.
      const canSwitch = holder.encrypted === true && accepted.readableLength === 0 && !accepted.destroyed;
      if (canSwitch && !startReading(accepted, onreadOf(shared, reader))) onFallback();
      reader.onBytes(chunk, chunk.length);
      freeOwnMemory(chunk);
    });
    return accepted;
  }
  holder._handle = null;
  const options = { handle, allowHalfOpen: true, readable: true, writable: true, onread: onreadOf(shared, reader) };
  return new Socket(options as unknown as ConstructorParameters<typeof Socket>[0]);
}

/** The option `onread` of a socket. */
interface OnRead {
  /** Called once at the start and after each read; undefined keeps the present buffer. */
  buffer(): Buffer | undefined;
  callback(length: number, buffer: Buffer): boolean;
}

function onreadOf(shared: Buffer, reader: ByteReader): OnRead {
  let inUse: Buffer | undefined;
  return {
    buffer: () => {
      const wanted = inUse === undefined ? shared : (reader.readTarget() ?? shared);
      if (wanted === inUse) return undefined;
      inUse = wanted;
      return wanted;
    },
    callback: (length, buffer) => {
      reader.onBytes(buffer, length);
      return true;
    },
  };
}

/**
 * Does to an open socket what the option `onread` does to a new one, which a TLS server cannot be given. Returns false
 * if this release of Node keeps the fields elsewhere.
 */
function startReading(socket: ClientSocket, onread: OnRead): boolean {
  const symbols = Object.getOwnPropertySymbols(socket);
  const [current, next, callback] = ['kBuffer', 'kBufferGen', 'kBufferCb'].map((name) =>
    symbols.find(({ description }) => description === name),
  );
  const { _handle: handle } = socket as { _handle?: { useUserBuffer?: (buffer: Buffer) => void } | null };
  if (current === undefined || next === undefined || callback === undefined || handle?.useUserBuffer === undefined)
    return false;
  const first = onread.buffer()!;
  Object.assign(socket, { [current]: first, [next]: onread.buffer, [callback]: onread.callback });
  handle.useUserBuffer(first);
  return true;
}
