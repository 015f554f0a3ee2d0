import { isUtf8 } from 'node:buffer';
import { type Decoded, isDelete, schemaHeader } from '../../../decoding/index.ts';
import type { KafkaRecord } from '../../../protocol/index.ts';
import { headersOf, keyWord } from '../../values/index.ts';
import type { Undecoded } from '../parts/part-file.ts';
import type { Rows } from '../parts/part-writer.ts';
import { JsonRows } from './json-rows.ts';
import { inspectJson } from './json-source.ts';
import { headersJson, whyUndecoded } from './record-texts.ts';
import { NO_BYTES, RowBuilder } from './row-builder.ts';

/**
 * The rows of records. `key`, `value` and `headers` have what searches see. `_partition`, `_offset`, `_timestamp`,
 * `_key` and `_headers` are as in SQL. `_key_word` has `keyWord`, and `_undecoded` says why the value cannot be
 * decoded. The other columns are true or missing:
 *
 * - `_is_append_time`, `_is_tombstone`, `_is_delete` for those of Debezium, and `_is_binary` if the value is not UTF-8.
 * - `_lacks_key`, `_lacks_value`: SQL has NULL for the decoded key or value.
 * - `_is_irregular`: the record has JSON that DuckDB reads differently, so SQL scans it.
 */
export class RecordRows extends RowBuilder implements Rows {
  readonly undecoded: Partial<Record<'key' | 'value', Undecoded>> = {};
  readonly #partition: number;
  readonly #json = new JsonRows(this, 'value');
  #isIrregular = false;
  #lastHeaders = convertedHeaders([]);

  constructor(partition: number) {
    super();
    this.#partition = partition;
  }

  /** Adds a record whose value is ordinary JSON, without decoding that. False if it needs `addDecoded`. */
  addJson(record: KafkaRecord, isAppendTime: boolean, key: Decoded): boolean {
    if (record.value === null || schemaHeader(record.headers, 'value') || !this.#json.add(record.value)) return false;
    this.#addOthers(record, isAppendTime, key);
    return true;
  }

  addDecoded(record: KafkaRecord, isAppendTime: boolean, key: Decoded, value: Decoded): void {
    if (record.value === null) this.set('_is_tombstone', true);
    else if (value.format !== 'json' && !isUtf8(record.value)) this.set('_is_binary', true);
    if (isDelete(value.value)) this.set('_is_delete', true);
    this.set('_undecoded', whyUndecoded(value));
    this.#addSide('value', value, record.offset);
    this.#addOthers(record, isAppendTime, key);
  }

  #addOthers(record: KafkaRecord, isAppendTime: boolean, key: Decoded): void {
    this.setInteger('_partition', this.#partition);
    this.setInteger('_offset', record.offset);
    this.setInteger('_timestamp', record.timestamp);
    if (isAppendTime) this.set('_is_append_time', true);
    if (record.key !== null) {
      this.set('_key', key.format === 'text' ? key.value : isUtf8(record.key) ? record.key.toString() : record.key);
      if (key.value !== null) this.set('_key_word', keyWord(key.value));
      this.#addSide('key', key, record.offset);
    }
    if (this.#isIrregular) this.set('_is_irregular', true);
    this.#isIrregular = false;
    if (record.headers.length > 0) {
      if (!areSame(record.headers, this.#lastHeaders.given)) this.#lastHeaders = convertedHeaders(record.headers);
      this.set('_headers', this.#lastHeaders.json);
      this.set('headers', this.#lastHeaders.named);
    }
    this.endRow();
  }

  #addSide(side: 'key' | 'value', decoded: Decoded, offset: number): void {
    const { format, source } = decoded;
    const reason = whyUndecoded(decoded);
    if (reason !== undefined) this.undecoded[side] ??= { offset, reason };
    if (format === 'binary' || (format === 'empty' && side === 'value')) this.set(`_lacks_${side}`, true);
    // Searches only ask whether there are bytes, unless a key can be a long number.
    const mayBeLong = format === 'binary' && side === 'key' && (decoded.value as Uint8Array).length === 8;
    if (format === 'binary' && !mayBeLong) this.set(side, NO_BYTES);
    else if (source === undefined) this.set(side, decoded.value);
    else {
      const { value, isIrregular } = inspectJson(source, decoded.value);
      if (isIrregular) this.#isIrregular = true;
      this.set(side, value);
    }
  }
}

type Headers = KafkaRecord['headers'];

/** All lines of a shipper have the same headers. `given` is a copy, since the bytes of a batch are used again. */
function convertedHeaders(headers: Headers) {
  const given: Headers = headers.map(({ key, value }) => ({ key, value: value && Buffer.from(value) }));
  return { given, json: headersJson(headers), named: headersOf(headers) };
}

function areSame(a: Headers, b: Headers): boolean {
  return (
    a.length === b.length &&
    a.every(({ key, value }, at) => {
      const other = b[at]!;
      return key === other.key && (value === null ? other.value === null : other.value?.equals(value) === true);
    })
  );
}
