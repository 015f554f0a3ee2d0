import { Badge, Button, Timestamp } from '../../components/index.ts';
import { href } from '../../navigation.ts';
import { contentOf, fragmentsOf, type HitField, hasLongTexts, markedText } from './hit-fields.ts';
import { MARK } from './marked-text.ts';
import { type Hit, placeOf, recordOf } from './use-search.ts';

/** Fields of one hit in the last column. */
const OTHERS_MAX = 12;

interface HitTableProps {
  readonly hits: readonly Hit[];
  readonly columns: readonly string[];
  /** The last column has all other fields of a hit, and not only those with a match. */
  readonly showsAll: boolean;
  /** The id of the hit to emphasize. */
  readonly current?: string;
  readonly onAround?: ((hit: Hit) => void) | undefined;
}

export function HitTable({ hits, columns, showsAll, current, onAround }: HitTableProps) {
  // Columns that were chosen for other records must not leave a row blank.
  const isWhole = (hit: Hit): boolean =>
    showsAll || !columns.some((name) => name !== 'key' && contentOf(hit).fields.has(name));
  const othersOf = (hit: Hit): (readonly [name: string, field: HitField])[] => {
    const others = [...contentOf(hit).fields].filter(([name]) => !columns.includes(name));
    const isFound = ([, field]: (typeof others)[number]): boolean => fragmentsOf(hit, field).length > 0;
    return [...others.filter(isFound), ...others.filter((each) => isWhole(hit) && !isFound(each))];
  };
  const rows = hits.map((hit) => ({ hit, others: othersOf(hit) }));
  const hasOthers = rows.some(({ others }) => others.length > 0);
  const classOf = (name: string): string => {
    const leaves = hits.flatMap((hit) => contentOf(hit).fields.get(name)?.leaves ?? []);
    if (name === 'key') return 'key';
    if (hasLongTexts(hits, name)) return 'long';
    return leaves.length > 0 && leaves.every(({ kind }) => kind === 'number') ? 'number' : '';
  };
  const classes = columns.map(classOf);
  return (
    <section class="table hits" aria-label="Matches">
      <table>
        <thead>
          <tr>
            <th scope="col">Record</th>
            {columns.map((name, at) => (
              <th key={name} scope="col" class={classes[at] === 'number' ? 'number' : ''}>
                {name}
              </th>
            ))}
            {hasOthers && <th scope="col">{hits.some(isWhole) ? 'Fields' : 'Found in'}</th>}
          </tr>
        </thead>
        <tbody>
          {rows.map(({ hit, others }) => (
            <tr key={placeOf(hit)} aria-current={placeOf(hit) === current || undefined}>
              <RecordCell hit={hit} onAround={onAround} />
              {columns.map((name, at) => {
                const field = contentOf(hit).fields.get(name);
                return (
                  <td key={name} class={classes[at]} data-name={name}>
                    {field !== undefined && (
                      <div class="hit-value">
                        <Marked text={markedText(hit, field)} />
                      </div>
                    )}
                  </td>
                );
              })}
              {hasOthers && (
                <td class="long">
                  <div class="hit-value">
                    {others.slice(0, OTHERS_MAX).map(([name, field]) => (
                      <span key={name} class="pair">
                        {name !== 'value' && <span class="muted">{name}:&nbsp;</span>}
                        <Marked text={markedText(hit, field)} />{' '}
                      </span>
                    ))}
                    {others.length > OTHERS_MAX && '…'}
                  </div>
                </td>
              )}
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}

function RecordCell({ hit, onAround }: { hit: Hit } & Pick<HitTableProps, 'onAround'>) {
  const { topic, partition, offset } = recordOf(hit);
  const { timestamp, hasValue } = contentOf(hit);
  // The list beside the record begins with it.
  const start = timestamp < 0 ? undefined : new Date(timestamp).toJSON();
  return (
    <td class="place">
      <a href={href(['topics', topic], { partition, offset, start })}>
        <strong>{topic}</strong> {partition}:{offset}
      </a>{' '}
      {onAround !== undefined && (
        <Button kind="quiet" label="Show the records around it" onClick={() => onAround(hit)}>
          ⇅
        </Button>
      )}
      <div class="muted">
        <Timestamp ms={timestamp} /> {!hasValue && <Badge>tombstone</Badge>}
      </div>
    </td>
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
