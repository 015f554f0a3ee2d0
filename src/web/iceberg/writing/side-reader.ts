import { type Decoded, Decoder, type Side } from '../../../decoding/index.ts';
import type { KafkaRecord } from '../../../protocol/index.ts';
import { type AvroType, type SchemaSource, schemaMethods } from '../../../schemas/index.ts';
import { avroShape, declaredShape } from '../columns/declared.ts';
import type { Shape } from '../columns/shape.ts';

/** Decodes the keys or the values of one append, and knows the schemas that it has met. */
export class SideReader {
  readonly decoder: Decoder;
  readonly #side: Side;
  readonly #schemas: SchemaSource;
  readonly #topic: string;
  /** Whether the values of a schema are one column as a whole; by id and message, or by Connect's type. */
  readonly #isWhole = new Map<string, boolean>();
  readonly #isWholeInConnect = new WeakMap<AvroType, boolean>();
  /** The id or GUID by which the newest key or value has named its schema. */
  #schemaKey: number | string = 0;

  constructor(side: Side, schemas: SchemaSource, topic: string, keeps = (_: readonly string[]) => false) {
    this.#side = side;
    this.#schemas = schemas;
    this.#topic = topic;
    this.decoder = new Decoder(schemas, { needsRegistry: true, topic, keeps });
    this.decoder.onSchema = (key) => {
      this.#schemaKey = key;
    };
  }

  read(record: KafkaRecord): Decoded | Promise<Decoded> {
    return this.decoder[this.#side](record, 'connect');
  }

  /** For the newest result of `read`. Undefined if it has a schema that was not declared yet. */
  isWhole({ schemaId, type, declared }: Decoded): boolean | undefined {
    if (declared !== undefined) return this.#isWholeInConnect.get(declared);
    return schemaId === null ? false : this.#isWhole.get(`${this.#schemaKey} ${type}`);
  }

  /** Returns the shape that the schema of the newest result gives. */
  async declare({ type, declared }: Decoded): Promise<Shape> {
    const key = this.#schemaKey;
    const shape = declared === undefined ? await this.#registered(key, type) : avroShape(declared);
    const isWhole = shape !== undefined && (typeof shape === 'string' || shape.kind !== 'struct');
    if (declared === undefined) this.#isWhole.set(`${key} ${type}`, isWhole);
    else this.#isWholeInConnect.set(declared, isWhole);
    return shape;
  }

  async #registered(key: number | string, type: string | undefined): Promise<Shape> {
    const schema = await schemaMethods(this.#schemas).schema({ key, topic: this.#topic });
    if (schema === undefined) throw new Error(`schema ${key} has just been deleted`);
    return declaredShape(schema, type);
  }
}
