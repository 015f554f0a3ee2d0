// How a key that a user names is compared with the keys of records.
import type { Decoder } from '../../decoding/index.ts';
import type { KafkaRecord } from '../../protocol/index.ts';
import { keyText, keyWord, sortedJson } from '../values/index.ts';

const INTEGER = /^(0|-?[1-9]\d{0,18})$/;

/** A key as text, in any format in which it may be stored; or its exact bytes. */
export type AskedKey = string | Uint8Array;

export interface KeyMatcher {
  /** See {@link keyWord}. Each matching record has one of these. */
  readonly words: readonly string[];
  /** `key`: the record's decoded key. */
  matches(record: KafkaRecord, key: unknown): boolean;
}

/** One way in which the asked key may be stored. Keys with the same text must also have the other members. */
interface Form {
  readonly text: string;
  readonly bytes?: Buffer;
  readonly json?: string;
}

export async function keyMatcher(asked: AskedKey, decoder: Decoder): Promise<KeyMatcher> {
  const forms = await formsOf(asked, decoder);
  return {
    words: [...new Set(forms.map(({ text }) => keyWord(text)))],
    matches(record, key) {
      const own = keyText(key);
      return forms.some(
        ({ text, bytes, json }) =>
          text === own && bytes?.equals(record.key!) !== false && (json === undefined || json === sortedJson(key)),
      );
    },
  };
}

async function formsOf(asked: AskedKey, decoder: Decoder): Promise<Form[]> {
  const decode = (key: Buffer) => decoder.key({ key, value: null, headers: [] });
  const bytes = Buffer.from(asked);
  if (typeof asked !== 'string') return [{ text: keyText((await decode(bytes)).value), bytes }];
  const { format, value } = await decode(bytes);
  const forms: Form[] = [{ text: asked }];
  forms.push({ text: keyText(value), ...(format === 'json' ? { json: sortedJson(value) } : { bytes }) });
  // Some integers of Kafka's serializers are decoded as text, as bytes, or with a schema that the topic's keys may have.
  for (const each of serializedIntegers(asked)) {
    const decoded = await decode(each);
    forms.push({ text: keyText(decoded.value), bytes: each });
  }
  return forms;
}

function serializedIntegers(text: string): Buffer[] {
  if (!INTEGER.test(text) || BigInt.asIntN(64, BigInt(text)) !== BigInt(text)) return [];
  const long = Buffer.alloc(8);
  long.writeBigInt64BE(BigInt(text));
  return Number(text) === (Number(text) | 0) ? [long, long.subarray(4)] : [long];
}
