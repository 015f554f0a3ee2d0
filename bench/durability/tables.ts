import { table } from '../comparison/page.ts';
import { roundsBehind, showFigure, showValues, valuesOf } from '../comparison/report.ts';
import type { Series } from '../comparison/rounds.ts';
import { COMPILER_SHARE_MAX } from '../comparison/settling.ts';
import { median } from '../metrics.ts';
import {
  type Figure,
  isSame,
  LOADS,
  type LoadName,
  PAIR_TITLES,
  type PairName,
  type Side,
  type Variant,
  variantOf,
} from './pairs.ts';

/** The rounds of one variant under one load. */
export interface Cell extends Series, Variant {
  readonly nodes: number;
  readonly load: LoadName;
}

export interface Selection {
  readonly nodeCounts: readonly number[];
  readonly loads: readonly LoadName[];
  readonly pairs: readonly PairName[];
  readonly sides: readonly Side[];
}

interface Row {
  readonly nodes: number;
  readonly load: LoadName;
  readonly pair: PairName;
  readonly figure: string;
  /** By side. NaN, or null in JSON, where a side has no figure. */
  readonly medians: Readonly<Record<string, number>>;
  /** To Kafka, by side. */
  readonly ratios: Readonly<Record<string, number>>;
  readonly result: string;
}

const SIDE_TITLES: Readonly<Record<Side, string>> = { chronik: 'Chronik', before: 'Before', kafka: 'Kafka' };
/** A backlog counts as read from disk if the device delivered this share of it. */
const FROM_DISK_MIN = 0.8;

function cellOf(cells: readonly Cell[], row: Pick<Row, 'nodes' | 'load' | 'pair'>, side: Side): Cell | undefined {
  const variant = variantOf(row.pair, side, row.load);
  return cells.find((cell) => cell.nodes === row.nodes && cell.load === row.load && isSame(cell, variant));
}

function resultOf(chronik: Cell | undefined, kafka: Cell | undefined, figure: string, { better }: Figure): string {
  if (chronik === undefined || kafka === undefined || chronik.side === 'sink') return '';
  if (roundsBehind(chronik) > 0) return roundsBehind(kafka) > 0 ? 'both fell behind' : 'lost';
  if (roundsBehind(kafka) > 0) return 'won';
  const [ours, theirs] = [valuesOf(chronik, figure), valuesOf(kafka, figure)];
  if (ours.length === 0 || theirs.length === 0) return '';
  const lead = (median(ours) - median(theirs)) * (better === 'higher' ? 1 : -1);
  if (lead === 0) return 'equal';
  const overlap = Math.min(...ours) <= Math.max(...theirs) && Math.min(...theirs) <= Math.max(...ours);
  return `${lead > 0 ? 'won' : 'lost'}${overlap ? ', ranges overlap' : ''}`;
}

export function rowsOf(cells: readonly Cell[], { nodeCounts, loads, pairs, sides }: Selection): Row[] {
  const places = nodeCounts.flatMap((nodes) => loads.flatMap((load) => pairs.map((pair) => ({ nodes, load, pair }))));
  return places.flatMap((place) =>
    Object.entries(LOADS[place.load].figures).flatMap(([figure, metric]): Row[] => {
      if (place.pair === 'limit' && (figure !== 'throughput' || !LOADS[place.load].isProduce)) return [];
      const middle = (side: Side): number => median(valuesOf(cellOf(cells, place, side), figure));
      const medians = Object.fromEntries(sides.map((side) => [side, middle(side)] as const));
      const ratios = Object.fromEntries(sides.map((side) => [side, middle(side) / middle('kafka')] as const));
      const result = resultOf(cellOf(cells, place, 'chronik'), cellOf(cells, place, 'kafka'), figure, metric);
      return [{ ...place, figure, medians, ratios, result }];
    }),
  );
}

function marksOf(cell: Cell | undefined): string {
  const isCompiling = median(valuesOf(cell, 'compiler')) > COMPILER_SHARE_MAX;
  const wasCached = median(valuesOf(cell, 'fromDisk')) < FROM_DISK_MIN;
  return `${isCompiling ? ' †' : ''}${wasCached ? ' ‡' : ''}`;
}

export function markdownTables(cells: readonly Cell[], selection: Selection): string {
  const { nodeCounts, loads, pairs, sides } = selection;
  const compared: Side[] = sides.includes('kafka') ? sides.filter((side) => side !== 'kafka') : [];
  const head = [
    'Pair',
    'Figure',
    ...sides.map((side) => SIDE_TITLES[side]),
    ...compared.map((side) => `${SIDE_TITLES[side]} / Kafka`),
    ...(compared.includes('chronik') ? ['Chronik has'] : []),
  ];
  const columnsOf = (row: Row): string[] => {
    const metric = LOADS[row.load].figures[row.figure]!;
    return [
      PAIR_TITLES[row.pair],
      `${metric.title}, ${metric.unit}`,
      ...sides.map((side) => {
        const cell = cellOf(cells, row, side);
        return `${showFigure(cell, row.figure, metric)}${marksOf(cell)}`;
      }),
      ...compared.map((side) => showValues([row.ratios[side]!], 2)),
      ...(compared.includes('chronik') ? [row.result] : []),
    ];
  };
  const rows = rowsOf(cells, selection);
  const parts = nodeCounts.flatMap((nodes) =>
    loads.flatMap((load) => {
      const lines = rows.filter((row) => row.nodes === nodes && row.load === load).map(columnsOf);
      const title = `### ${nodes === 1 ? 'One node' : 'Three nodes'}: ${LOADS[load].title}`;
      return lines.length === 0 ? [] : [title, table(head, 2, lines)];
    }),
  );
  const text = parts.join('\n\n');
  if (pairs.includes('limit')) parts.push("The client's limit has a server that stores nothing as Chronik.");
  if (text.includes('†')) parts.push("† Kafka's JVM spent more than a tenth of its CPU compiling, so it may improve.");
  if (text.includes('‡')) parts.push('‡ More than a fifth of the backlog came from memory.');
  return parts.join('\n\n');
}
