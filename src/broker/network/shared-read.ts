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
 */
export function readShared(accepted: ClientSocket, shared: Buffer, reader: ByteReader): ClientSocket {
  const holder = accepted as unknown as { _handle?: object | null; encrypted?: boolean };
  const handle = holder._handle;
  // The handle of an encrypted connection belongs to the socket that decrypts it.
  if (handle === null || handle === undefined || holder.encrypted === true) {
    accepted.on('data', (chunk: Buffer) => {
      // Not earlier, because a request may wait in the stream since the handshake.
      if (holder.encrypted === true && accepted.readableLength === 0) startReading(accepted, onreadOf(shared, reader));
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
 * Does to an open socket what the option `onread` does to a new one, which a TLS server cannot be given. With a release of Node
 * that keeps it elsewhere, the socket goes on with 'data' events.
 */
function startReading(socket: ClientSocket, onread: OnRead): void {
  const symbols = Object.getOwnPropertySymbols(socket);
  const [current, next, callback] = ['kBuffer', 'kBufferGen', 'kBufferCb'].map((name) =>
    symbols.find(({ description }) => description === name),
  );
  const { _handle: handle } = socket as { _handle?: { useUserBuffer?: (buffer: Buffer) => void } | null };
  if (current === undefined || next === undefined || callback === undefined || handle?.useUserBuffer === undefined)
    return;
  const first = onread.buffer()!;
  Object.assign(socket, { [current]: first, [next]: onread.buffer, [callback]: onread.callback });
  handle.useUserBuffer(first);
}
