import { counted, isObject } from '../../../base/index.ts';
import { parseJsonAsWritten, type Side } from '../../../decoding/index.ts';
import { type CsvRecord, readInputRecord } from '../../../json-records/index.ts';
import type { MessagesContext } from '../context.ts';

const SIDES = ['key', 'value'] as const;

/** Turns the records of one request into bytes, and notices those that bypass the schemas of their topic. */
export class RecordReader {
  readonly #context: MessagesContext;
  readonly #topic: string;
  readonly #usesSchemas: boolean;
  /** How many keys and values are stored as text or plain JSON, without having asked for that. */
  readonly #plain = { key: 0, value: 0 };
  #withSchema: Promise<Side[]> | undefined;

  constructor(context: MessagesContext, topic: string, usesSchemas: boolean) {
    this.#context = context;
    this.#topic = topic;
    this.#usesSchemas = usesSchemas;
  }

  async ofJson(json: unknown, place: string): ReturnType<typeof readInputRecord> {
    let record = json;
    for (const side of SIDES) {
      if (!isObject(record) || !lacksFormat(record, side)) continue;
      if (this.#usesSchemas && (await this.#sidesWithSchema()).includes(side))
        record = { ...record, [`${side}Format`]: 'schema' };
      else this.#plain[side]++;
    }
    return readInputRecord(record, this.#topic, this.#context.sides.forTopic(this.#topic), place);
  }

  /** A key with a schema has the type of its column. Any other is the text of its cell. */
  async ofRow(row: CsvRecord, keyColumn: string | undefined, place: string): ReturnType<typeof readInputRecord> {
    const value = parseJsonAsWritten(row.value.toString()) as Record<string, unknown>;
    const isTyped = keyColumn !== undefined && (await this.#sidesWithSchema()).includes('key');
    return this.ofJson({ key: isTyped ? value[keyColumn] : row.key?.toString(), value }, place);
  }

  plain(row: CsvRecord): CsvRecord {
    for (const side of SIDES) if (row[side] !== null) this.#plain[side]++;
    return row;
  }

  async warnings(): Promise<string[]> {
    return (await this.#sidesWithSchema())
      .filter((side) => this.#plain[side] > 0)
      .map(
        (side) =>
          `${counted(this.#plain[side], `${side} is`, `${side}s are`)} stored without the schema ${this.#topic}-${side}, so consumers that expect it will fail. To encode them, set the option useSchemas.`,
      );
  }

  #sidesWithSchema(): Promise<Side[]> {
    const { schemas } = this.#context;
    // A warning must not wait for the registry, so it goes by what is known.
    const schemaOf = async (subject: string): Promise<unknown> =>
      this.#usesSchemas ? schemas.latest?.(subject) : (await schemas.newest?.(subject, 1))?.[0];
    this.#withSchema ??= Promise.all(SIDES.map((side) => schemaOf(`${this.#topic}-${side}`))).then((found) =>
      SIDES.filter((_, at) => found[at] !== undefined),
    );
    return this.#withSchema;
  }
}

function lacksFormat(record: Readonly<Record<string, unknown>>, side: Side): boolean {
  return record[side] != null && ['Format', 'SchemaId', 'Base64'].every((end) => record[`${side}${end}`] == null);
}
