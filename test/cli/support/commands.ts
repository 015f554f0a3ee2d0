import assert from 'node:assert/strict';
import { Readable, Writable } from 'node:stream';
import { Command } from 'commander';
import { addConsumeCommand } from '../../../src/cli/commands/consume.ts';
import { addProduceCommand } from '../../../src/cli/commands/produce.ts';

type Input = Buffer | string | readonly (Buffer | string)[];

/** The commands `produce` and `consume` in this process, for there is a start of Node less to wait for. */
export class Commands {
  readonly #bootstrap: string;

  constructor(server: { readonly bootstrapServers: string }) {
    this.#bootstrap = server.bootstrapServers;
  }

  async produce(args: readonly string[], input: Input = ''): Promise<void> {
    const chunks = (typeof input === 'string' || Buffer.isBuffer(input) ? [input] : [...input]).map((each) =>
      Buffer.from(each as string),
    );
    await this.produceFrom(args, Readable.from(chunks));
  }

  async produceFrom(args: readonly string[], input: Readable): Promise<void> {
    const program = this.#program();
    addProduceCommand(program, input);
    await this.#run(program, ['produce', ...args]);
  }

  async consume(args: readonly string[]): Promise<Buffer> {
    const chunks: Buffer[] = [];
    const output = new Writable({
      write(chunk: Buffer, _encoding, done) {
        chunks.push(chunk);
        done();
      },
    });
    await this.consumeInto(args, output);
    return Buffer.concat(chunks);
  }

  async consumeInto(args: readonly string[], output: Writable): Promise<void> {
    const program = this.#program();
    addConsumeCommand(program, output);
    await this.#run(program, ['consume', ...args]);
  }

  async text(args: readonly string[]): Promise<string> {
    return (await this.consume(args)).toString();
  }

  /** Rejects unless the command fails with this message. */
  async refuses(args: readonly string[], input: Input, message: RegExp): Promise<void> {
    await assert.rejects(this.produce(args, input), ({ message: found }: Error) => {
      assert.match(found, message);
      return true;
    });
  }

  #program(): Command {
    return new Command('chronik')
      .option('-b, --bootstrap <host:port>', '', this.#bootstrap)
      .option('-o, --output <format>', '', 'table')
      .exitOverride();
  }

  async #run(program: Command, args: readonly string[]): Promise<void> {
    for (const each of program.commands) each.exitOverride();
    await program.parseAsync(args, { from: 'user' });
  }
}
