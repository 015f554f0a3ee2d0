import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { counted, int16, int32, message, sized } from '../../../../src/web/sql/index.ts';

export const SYNC = message('S');
export const parse = (sql: string, name = '', types: number[] = []) =>
  message('P', name, sql, counted(types.map(int32)));
export const describe = (what: 'S' | 'P', name = '') => message('D', what + name);
export const execute = (portal = '', rows = 0) => message('E', portal, int32(rows));
export const bind = (portal = '', statement = '', values: (Buffer | null)[] = [], format = 0) =>
  message('B', portal, statement, counted([int16(format)]), counted(values.map(sized)), counted([int16(format)]));

/** The first message of a connection, which has no type. */
export const first = (code: number, ...fields: (string | Buffer)[]) => message('?', int32(code), ...fields).subarray(1);
export const STARTUP = first(3 << 16, 'user', 'ada', '');

export interface Answer {
  /** The types of the messages, as letters. */
  types: string;
  bodies: Buffer[];
  /** The SQLSTATE of the error. */
  state?: string | undefined;
}

/** A client that sends any bytes. */
export class Wire implements Disposable {
  readonly socket: Socket;
  cancelKey: Buffer = Buffer.alloc(0);
  readonly #chunks: AsyncIterator<Buffer>;
  #unread = Buffer.alloc(0);

  constructor(port: number) {
    this.socket = connect(port, '127.0.0.1').on('error', () => {});
    this.#chunks = this.socket[Symbol.asyncIterator]();
  }

  static async open(port: number): Promise<Wire> {
    const wire = new Wire(port);
    await once(wire.socket, 'connect');
    const { types, bodies } = await wire.ask(STARTUP);
    wire.cancelKey = bodies[types.indexOf('K')]!;
    return wire;
  }

  /** Reads until ReadyForQuery, or until the connection ends. */
  async ask(...messages: Buffer[]): Promise<Answer> {
    this.socket.write(Buffer.concat(messages));
    const answer: Answer = { types: '', bodies: [] };
    for (let type = ''; type !== 'Z';) {
      while (this.#unread.length < 5 || this.#unread.length <= this.#unread.readInt32BE(1)) {
        const { done, value } = await this.#chunks.next().catch(() => ({ done: true, value: undefined }));
        if (done) return answer;
        this.#unread = Buffer.concat([this.#unread, value!]);
      }
      const end = 1 + this.#unread.readInt32BE(1);
      type = this.#unread.toString('latin1', 0, 1);
      answer.types += type;
      answer.bodies.push(this.#unread.subarray(5, end));
      if (type === 'E') answer.state = /\0C(\w{5})\0/.exec(this.#unread.toString('latin1', 0, end))?.[1];
      this.#unread = this.#unread.subarray(end);
    }
    return answer;
  }

  query(sql: string): Promise<Answer> {
    return this.ask(message('Q', sql));
  }

  [Symbol.dispose](): void {
    this.socket.destroy();
  }
}
