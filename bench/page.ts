import { existsSync, readdirSync } from 'node:fs';
import { availableParallelism, cpus, release, totalmem } from 'node:os';
import { kafkaJars } from '../compat/lib/paths.ts';
import { calibrations } from './calibration.ts';
import { type Comparison, type Figures, median, targetText } from './metrics.ts';

interface Machine {
  readonly cores: number;
  readonly processor: string;
  readonly memoryGiB: number;
  readonly kernel: string;
  readonly node: string;
  readonly kafka: string;
  readonly date: string;
}

/** The results of a run. */
export interface Report {
  readonly machine: Machine;
  readonly rounds: number;
  readonly scale: number;
  readonly single: readonly Comparison[];
  readonly cluster: readonly Comparison[];
  /** One for each round. */
  readonly calibration: readonly Figures[];
}

/** The first row is the head. All columns but the first two and the last have numbers. */
type Table = readonly (readonly string[])[];

export function thisMachine(): Machine {
  const jars = existsSync(kafkaJars) ? readdirSync(kafkaJars) : [];
  return {
    cores: availableParallelism(),
    processor: cpus()[0]?.model.trim() ?? 'unknown',
    memoryGiB: Math.round(totalmem() / 2 ** 30),
    kernel: release(),
    node: process.version,
    kafka: /^kafka_[\d.]+-(.+)\.jar$/m.exec(jars.join('\n'))?.[1] ?? 'unknown',
    date: new Date().toISOString().slice(0, 10),
  };
}

function show(value: number, digits: number): string {
  return Number.isNaN(value)
    ? '-'
    : value.toLocaleString('en', { minimumFractionDigits: digits, maximumFractionDigits: digits });
}

/** The median, and after several rounds the lowest and the highest figure. */
function showRounds(values: readonly number[], digits: number): string {
  const middle = show(median(values), digits);
  if (values.length < 2) return middle;
  return `${middle} (${show(Math.min(...values), digits)}–${show(Math.max(...values), digits)})`;
}

function verdict({ metric, chronik, ratio, reached }: Comparison): string {
  if (Number.isNaN('figureAtMost' in metric.target ? chronik : ratio)) return '';
  return reached ? 'reached' : 'missed';
}

function comparisonTable(comparisons: readonly Comparison[]): Table {
  const rows = comparisons.map((comparison) => {
    const { metric, rounds, ratio } = comparison;
    const figures = [rounds.chronik, rounds.kafka].map((values) => showRounds(values, metric.digits));
    return [metric.title, metric.unit, ...figures, show(ratio, 2), targetText(metric), verdict(comparison)];
  });
  return [['figure', 'unit', 'Chronik', 'Kafka', 'ratio', 'target', ''], ...rows];
}

function calibrationTable(rounds: readonly Figures[]): Table {
  const rows = calibrations.map(({ id, title, unit, digits }) => {
    const values = rounds.map((figures) => figures.get(id)!);
    return [title, unit, showRounds(values, digits), ''];
  });
  return [['the machine', 'unit', 'figure', ''], ...rows];
}

function hasNumbers(row: readonly string[], column: number): boolean {
  return column >= 2 && column < row.length - 1;
}

function asText(rows: Table): string {
  const widths = rows[0]!.map((_, column) => Math.max(...rows.map((row) => row[column]!.length)));
  const line = (row: readonly string[]): string =>
    row.map((cell, column) => cell[hasNumbers(row, column) ? 'padStart' : 'padEnd'](widths[column]!)).join('  ');
  return rows.map((row) => line(row).trimEnd()).join('\n');
}

function asMarkdown([head, ...rows]: Table): string {
  const rule = head!.map((_, column) => (hasNumbers(head!, column) ? '---:' : '---'));
  const columns = rows.some((row) => row.at(-1) !== '') ? head!.length : head!.length - 1;
  return [head!, rule, ...rows].map((row) => `| ${row.slice(0, columns).join(' | ')} |`).join('\n');
}

/** Formats the results for a terminal. */
export function textReport({ single, cluster, calibration }: Report): string {
  const tables = [single, cluster].filter(({ length }) => length > 0).map(comparisonTable);
  return [calibrationTable(calibration), ...tables].map(asText).join('\n\n');
}

/** Renders docs/performance.md. */
export function performancePage(
  { machine, rounds, scale, single, cluster, calibration }: Report,
  notes: string,
): string {
  return `# Performance

Chronik, which syncs every record to disk before it acknowledges it, beside Apache Kafka ${machine.kafka} as it ships, which does not sync.
Written by \`npm run bench -- --write-docs --rounds ${rounds} --scale ${scale}\`: both in turn in one run, with the same client (librdkafka with 5 ms linger and no
compression; plain sockets for 100 B records and single requests; franz-go for transactions and share groups). A figure is the median of
the rounds, with the lowest and the highest in brackets. The ratio is Chronik / Kafka; a target with a unit is for Chronik alone.

The client runs on the same cores as the brokers, so throughput says less than CPU per GB, which carries over to a bigger machine. CPU is user
and system time from the start of a load until 1.5 s after its end. [scale.md](scale.md) has the costs of many partitions, groups and connections.

## The machine

${machine.cores} cores (${machine.processor}), ${machine.memoryGiB} GiB of memory, Linux ${machine.kernel}, Node ${machine.node}; ${machine.date}. Measured before each round:

${asMarkdown(calibrationTable(calibration))}

## One node

${asMarkdown(comparisonTable(single))}

## Three nodes

All on this machine, with replication factor 3 and \`min.insync.replicas=2\`. Chronik acknowledges when a majority has synced the record.

${asMarkdown(comparisonTable(cluster))}

![Ratios of Chronik to Apache Kafka](performance.svg)
${notes === '' ? '' : `\n${notes}`}`;
}
