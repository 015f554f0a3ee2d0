import { Timestamp } from '../../components/index.ts';
import { href } from '../../navigation.ts';
import { MARK, withMarks } from './marked-text.ts';
import type { Hit } from './use-search.ts';

const VALUE_LENGTH_MAX = 600;

export function HitList({ hits }: { hits: readonly Hit[] }) {
  return (
    <ol class="hits">
      {hits.map((hit) => (
        <HitEntry key={hit._id} hit={hit} />
      ))}
    </ol>
  );
}

function HitEntry({ hit }: { hit: Hit }) {
  const [, partition = '', offset = ''] = /-(\d+)-(\d+)$/.exec(hit._id) ?? [];
  const { key, value, timestamp } = partsOf(hit._source);
  const { highlight = {} } = hit;
  // A key or value without fields is highlighted inline.
  const fragments = Object.entries(highlight).filter(([name]) => !/^(key|value)(\.keyword)?$/.test(name));
  const marked = (side: string, text: string): string =>
    withMarks(text, highlight[side] ?? highlight[`${side}.keyword`] ?? []);
  return (
    <li>
      <a href={href(['topics', hit._index], { partition, offset })}>
        <strong>{hit._index}</strong> {partition}:{offset}
      </a>
      <span class="muted">
        <Timestamp ms={timestamp} />
      </span>
      {key !== undefined && (
        <span class="code key">
          <Marked text={marked('key', key)} />
        </span>
      )}
      {fragments.length > 0 && (
        <dl>
          {fragments.map(([name, texts]) => (
            <div key={name}>
              <dt>{name.replace(/^value\.|\.keyword$/g, '')}</dt>
              <dd>
                {texts.map((text) => (
                  <Marked key={text} text={text} />
                ))}
              </dd>
            </div>
          ))}
        </dl>
      )}
      <p class="code value">
        <Marked
          text={marked('value', value.length > VALUE_LENGTH_MAX ? `${value.slice(0, VALUE_LENGTH_MAX)}…` : value)}
        />
      </p>
    </li>
  );
}

/** Shows text as text, with the words that were found marked. */
function Marked({ text }: { text: string }) {
  const parts = text.split(MARK.before).flatMap((part, index) => {
    const [word = '', rest] = index === 0 ? ['', part] : part.split(MARK.after, 2);
    return [{ word, rest: rest ?? '', key: index }];
  });
  return (
    <span>
      {parts.map(({ word, rest, key }) => (
        <span key={key}>
          {word !== '' && <mark>{word}</mark>}
          {rest}
        </span>
      ))}
    </span>
  );
}

/** Takes the value out of the JSON text as it is, with all digits of its numbers. */
function partsOf(source: string): {
  readonly key: string | undefined;
  readonly value: string;
  readonly timestamp: number;
} {
  const { key, value, timestamp } = JSON.parse(source) as { key?: unknown; value?: unknown; timestamp: number };
  const keyText = key === null || key === undefined ? undefined : typeof key === 'string' ? key : JSON.stringify(key);
  if (value === undefined) return { key: keyText, value: '', timestamp };
  if (typeof value === 'string') return { key: keyText, value, timestamp };
  const start =
    source.indexOf(',"value":', typeof key === 'string' ? JSON.stringify(key).length : 0) + ',"value":'.length;
  return { key: keyText, value: source.slice(start, -1), timestamp };
}
