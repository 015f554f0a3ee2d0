import { Checkbox, Field, Select } from '../../../components/index.ts';

const FORMATS = [
  ['records', 'JSON records, as an export has them'],
  ['values', 'JSON values, in lines or an array'],
  ['csv', 'CSV'],
] as const;
const DECIMALS = [
  ['', 'Only plain ones, such as 1234.5'],
  ['.', 'Decimal point: 1,234.5'],
  [',', 'Decimal comma: 1.234,5'],
] as const;
const ENCODINGS = [
  ['utf-8', 'UTF-8 or UTF-16'],
  ['windows-1252', 'Western European (Windows)'],
  ['windows-1250', 'Central European (Windows)'],
  ['macintosh', 'Western European (Mac)'],
] as const;
const SEPARATORS = [
  ['', 'Detected'],
  [',', 'Comma'],
  [';', 'Semicolon'],
  ['\t', 'Tab'],
  ['|', 'Vertical bar'],
] as const;
const QUOTES = [
  ['', 'Detected'],
  ['enclose', 'Enclose cells'],
  ['text', 'Are text'],
] as const;
const TYPES = [
  ['', 'Detected'],
  ['text', 'Text'],
  ['number', 'Numbers'],
] as const;

/** The fields of the form, by the parameter that they set. */
const LABELS = {
  key: 'Key column',
  decimal: 'Numbers',
  separator: 'Separator',
  quotes: 'Quotes',
  heading: 'Line of the heading',
  columns: 'Names of the columns',
  number: 'Types of the columns',
  useSchemas: 'Encode with the schemas of the topic',
} as const;

/** How a file is read. An empty text means the default. */
export interface Reading
  extends Readonly<
    Record<'format' | 'encoding' | 'key' | 'decimal' | 'separator' | 'quotes' | 'heading' | 'columns', string>
  > {
  /** By column. */
  readonly types: ReadonlyMap<string, string>;
  readonly repartition: boolean;
  readonly useSchemas: boolean;
}

/** What refers to columns by name, and so ends when the names change. */
const BY_NAME = { key: '', types: new Map<string, string>() };

export const USUAL: Reading = {
  ...BY_NAME,
  format: 'records',
  encoding: 'utf-8',
  decimal: '',
  separator: '',
  quotes: '',
  heading: '',
  columns: '',
  repartition: false,
  useSchemas: false,
};

export function queryOf({ encoding: _, format, repartition, useSchemas, types, columns, ...csv }: Reading): object {
  if (format !== 'csv') return { format, useSchemas, ...(format === 'records' && { repartition }) };
  const withType = (wanted: string): string[] => [...types].flatMap(([name, type]) => (type === wanted ? name : []));
  const names = csv.heading === '0' ? columns.split(',').map((name) => name.trim()) : [];
  return { format, useSchemas, ...csv, columns: names, text: withType('text'), number: withType('number') };
}

/** Names the fields of the form where a message of the server names parameters. */
export function inFormWords(message: string): string {
  return message
    .replace(/the option (\w+)/g, (all, name: keyof typeof LABELS) => (name in LABELS ? `“${LABELS[name]}”` : all))
    .replace(/name its encoding in the content type.*/, 'choose its “Encoding”')
    .replace('import it with the format values', 'choose JSON values as “Content”');
}

export function ReadingFields(props: {
  reading: Reading;
  columns: readonly string[];
  hasSchema: boolean;
  onChange: (reading: Reading) => void;
}) {
  const { reading, columns, hasSchema, onChange } = props;
  const setter =
    (name: keyof Reading, more = {}) =>
    (value: string | boolean) =>
      onChange({ ...reading, ...more, [name]: value });
  const keys = ['', ...columns].map((name) => [name, name === '' ? 'No key' : name] as const);
  const setType = (name: string) => (type: string) =>
    onChange({ ...reading, types: new Map(reading.types).set(name, type) });
  return (
    <>
      <div class="field-grid">
        <Select label="Content" value={reading.format} options={FORMATS} onChange={setter('format')} />
        <Select label="Encoding" value={reading.encoding} options={ENCODINGS} onChange={setter('encoding', BY_NAME)} />
        {reading.format === 'csv' && (
          <>
            <Select label={LABELS.key} value={reading.key} options={keys} onChange={setter('key')} />
            <Select label={LABELS.decimal} value={reading.decimal} options={DECIMALS} onChange={setter('decimal')} />
            <Select
              label={LABELS.separator}
              value={reading.separator}
              options={SEPARATORS}
              onChange={setter('separator', BY_NAME)}
            />
            <Select
              label={LABELS.quotes}
              value={reading.quotes}
              options={QUOTES}
              onChange={setter('quotes', BY_NAME)}
            />
            <Field
              label={LABELS.heading}
              type="number"
              value={reading.heading}
              onInput={setter('heading', BY_NAME)}
              placeholder="detected; 0 for none"
            />
            {reading.heading === '0' && (
              <Field
                label={LABELS.columns}
                value={reading.columns}
                onInput={setter('columns', BY_NAME)}
                placeholder="column1, column2"
              />
            )}
          </>
        )}
      </div>
      {reading.format === 'csv' && columns.length > 0 && (
        <details>
          <summary>{LABELS.number}</summary>
          <div class="field-grid">
            {columns.map((name) => (
              <Select
                key={name}
                label={name}
                value={reading.types.get(name) ?? ''}
                options={TYPES}
                onChange={setType(name)}
              />
            ))}
          </div>
        </details>
      )}
      {reading.format === 'records' && (
        <Checkbox
          label="Repartition: choose the partitions by key, instead of those in the file"
          checked={reading.repartition}
          onChange={setter('repartition')}
        />
      )}
      {hasSchema && <Checkbox label={LABELS.useSchemas} checked={reading.useSchemas} onChange={setter('useSchemas')} />}
    </>
  );
}
