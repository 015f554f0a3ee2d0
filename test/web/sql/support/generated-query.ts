import type { SeededRandom } from '../../../../sim/world/random.ts';
import { type GeneratedTopic, MAP_KEYS, pick, quoted, RECORDS, type Shape, scalarText } from './generated-topic.ts';

interface Expression {
  readonly sql: string;
  readonly shape: Shape;
}

export interface GeneratedQuery {
  readonly sql: string;
  /** As JSON, and as SQL for the reference. */
  readonly parameters: readonly { json: string; sql: string }[];
}

const NUMBERS = ['int', 'long', 'double', 'decimal'];

/** A query with a defined order of rows, whose columns are texts, so that they show their types too. */
export function generateQuery(topics: readonly GeneratedTopic[], random: SeededRandom): GeneratedQuery {
  const topic = pick(random, topics);
  const other = pick(random, topics);
  const parameters: { json: string; sql: string }[] = [];

  /** Goes into a value until it is a scalar, or a list if that is wanted. */
  const enter = ({ sql, shape }: Expression, wantsList = false): Expression => {
    if (shape.kind === 'struct') {
      const [name, its] = pick(random, shape.fields);
      return enter(
        {
          sql:
            sql === ''
              ? name
              : random.below(6) === 0 && sql !== 'a' && sql !== 'b'
                ? `${sql}['${name}']`
                : `${sql}.${name}`,
          shape: its,
        },
        wantsList,
      );
    }
    if (shape.kind === 'map')
      return enter({ sql: `${sql}['${pick(random, MAP_KEYS)}']`, shape: shape.item }, wantsList);
    if (shape.kind !== 'list' || wantsList) return { sql, shape };
    return enter({ sql: `${sql}[${pick(random, [1, 1, 2, -1])}]`, shape: shape.item });
  };
  const scalar = (alias = '', of = topic) => enter({ sql: alias, shape: of.shape });
  const list = (): Expression & { shape: { item: Shape } } => {
    for (;;) {
      const found = enter({ sql: '', shape: topic.shape }, true);
      if (found.shape.kind === 'list') return found as never;
    }
  };
  const constant = (shape: Shape): string => {
    const text = scalarText(shape, topic.value(shape, true, true));
    const isPlain = NUMBERS.includes(shape.kind) || shape.kind === 'boolean';
    const sql = isPlain ? text : quoted(text);
    if (random.below(3) > 0) return sql;
    return `$${parameters.push({ json: isPlain ? text : JSON.stringify(text), sql })}`;
  };
  const condition = ({ sql, shape }: Expression = scalar()): string =>
    pick(random, [
      () => `${sql} ${pick(random, ['=', '<', '>=', '<>', '>'])} ${constant(shape)}`,
      () => `${sql} ${pick(random, ['<', '>'])} ${constant(shape)}`,
      () => `${sql} between ${constant(shape)} and ${constant(shape)}`,
      () => `${sql} in (${constant(shape)}, ${constant(shape)})`,
      () => `${sql} is ${pick(random, ['', 'not '])}null`,
    ])();
  const where = () =>
    pick(random, [
      () => 'true',
      condition,
      condition,
      () => `(${condition()} ${pick(random, ['and', 'or'])} ${condition()})`,
    ])();
  const aggregate = ({ sql, shape }: Expression = scalar()): string => {
    const more = NUMBERS.includes(shape.kind) ? ['sum(#)', 'sum(#)', 'quantile_disc(#, 0.5)'] : [];
    return pick(random, ['min(#)', 'max(#)', 'count(#)', 'count(distinct #)', ...more]).replace('#', () => sql);
  };
  const texts = (...all: string[]) => all.map((each, index) => `(${each})::varchar as c${index}`).join(', ');
  const { name } = topic;
  const [column, columnShape] = pick(random, topic.shape.fields.slice(1));

  const sql = pick(random, [
    () =>
      `select ${texts('id', scalar().sql, scalar().sql)} from ${name} where ${where()} order by id limit 40 offset ${random.below(900)}`,
    () =>
      `select ${texts('id')} from ${name} where ${where()} order by ${scalar().sql} ${pick(random, ['asc', 'desc'])}, id limit 20`,
    () => `select ${texts(aggregate(), aggregate(), 'count(*)')} from ${name} where ${where()}`,
    () =>
      `select ${texts('k', 'n')} from (select ${scalar().sql} as k, ${aggregate()} as n from ${name} group by all order by k limit 30) order by k`,
    () =>
      `with part as (select * from ${name} where ${where()}) select ${texts(aggregate(), aggregate())} from part where ${where()}`,
    () =>
      `select ${texts(aggregate(enter({ sql: 'x', shape: columnShape })))} from (select ${column} as x from ${name} where ${where()})`,
    () => `select ${texts(`count(distinct ${column})`, `count(${column})`)} from ${name}`,
    () => {
      const { sql, shape } = list();
      const item = () => enter({ sql: 'item', shape: shape.item });
      return `select ${texts(aggregate(item()), 'count(*)')} from (select unnest(${sql}) as item from ${name}) where ${condition(item())}`;
    },
    () => {
      const { sql, shape } = list();
      const item = enter({ sql: 'e', shape: shape.item }).sql;
      return `select ${texts('id', `len(${sql})`, `list_max(list_transform(${sql}, lambda e: ${item}))`)} from ${name} where id > ${random.below(RECORDS)} order by id limit 30`;
    },
    () =>
      `select ${texts(aggregate(scalar('a')), aggregate(scalar('b', other)))} from ${name} a ${pick(random, ['', 'left ', 'full '])}join ${other.name} b on a.id = b.id + ${random.below(500)} where ${condition(scalar('b', other))}`,
    () => {
      const { sql } = scalar();
      return `select ${texts('id', `rank() over (order by ${sql})`, `lag(${sql}) over (order by id)`)} from ${name} where ${where()} order by id desc limit 25`;
    },
    () => {
      const { sql } = scalar();
      return `select ${texts('count(*)')} from ${name} where ${sql} < (select max(${sql}) from ${name} where id < ${random.below(RECORDS)})`;
    },
  ])();
  return { sql, parameters };
}
