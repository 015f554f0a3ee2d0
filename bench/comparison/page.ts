/** Writes the figures of docs/performance.md. The text around them is written by hand. */
import type { BrokerKind } from '../../test/support/system/broker.ts';
import { calibrations } from '../calibration.ts';
import { BROKER_NAMES, KINDS, showFigure, showValues, unsettledNotes } from './report.ts';
import type { Results } from './results.ts';
import { scenarios } from './scenarios.ts';

const BEGIN = '<!-- Written by npm run bench from here. -->';
const END = '<!-- Written by npm run bench up to here. -->';

export function table(head: readonly string[], textColumns: number, rows: readonly (readonly string[])[]): string {
  const rule = head.map((_, column) => (column < textColumns ? '---' : '---:'));
  return [head, rule, ...rows].map((row) => `| ${row.join(' | ')} |`).join('\n');
}

/** Throws unless the results are complete, at full size, and from one machine and one release of Kafka. */
function requirePublishable(results: Results): void {
  const machines = new Set(scenarios.map(({ name }) => JSON.stringify(results[name]?.machine)));
  const lacking = scenarios.filter(({ name }) => {
    const result = results[name];
    return result === undefined || result.scale < 1 || KINDS.some((kind) => result.brokers[kind] === undefined);
  });
  if (lacking.length > 0) {
    const names = lacking.map(({ name }) => name).join(',');
    throw new Error(
      `the page needs every scenario at full size with both brokers: add the others with --only ${names}`,
    );
  }
  if (machines.size > 1) throw new Error('the results are from different machines or releases: repeat the whole run');
}

function machineSection(results: Results): string {
  const all = scenarios.map(({ name }) => results[name]!);
  const { machine, date } = all.at(-1)!;
  // The scenarios of a setup share one calibration.
  const distinct = [...new Map(all.map(({ calibration }) => [JSON.stringify(calibration), calibration])).values()];
  const speeds = calibrations.map(({ id, title, unit, digits }) => {
    const values = distinct.flatMap((figures) => figures?.[id] ?? []);
    return `- ${title}: ${showValues(values, digits)} ${unit}`;
  });
  return `${machine.cores} cores (${machine.processor}), ${machine.memoryGiB} GiB of memory, Linux ${machine.kernel}, Node ${machine.node}, Apache Kafka ${machine.kafka}, Java clients ${machine.clients}; ${date}.
Its speed before each group of loads:

${speeds.join('\n')}`;
}

function figuresSection(results: Results): string {
  const cell = (name: string, figure: string, kind: BrokerKind, usualUnit?: string): string => {
    const metric = scenarios.find((scenario) => scenario.name === name)!.metrics[figure];
    if (metric === undefined) return '';
    const series = results[name]!.brokers[kind];
    const unit = usualUnit === undefined || usualUnit === metric.unit ? '' : ` ${metric.unit}`;
    // The warm-up does not watch the higher percentiles, which are no more settled than the other figures.
    const isUnsettled = series?.unsettled?.figures.some((other) => other === figure || figure.startsWith('p99'));
    return `${showFigure(series, figure, metric)}${unit}${isUnsettled ? ' †' : ''}`;
  };
  const both = (name: string, figure: string, usualUnit?: string): string[] =>
    KINDS.map((kind) => cell(name, figure, kind, usualUnit));
  const warm = scenarios.filter(({ settles }) => settles.length > 0);
  const notes = warm.flatMap(({ name, title }) => unsettledNotes(title, results[name]!));
  const throughputs = warm
    .filter(({ metrics }) => 'throughput' in metrics)
    .map(({ name, title }) => [title, ...both(name, 'throughput', 'MB/s'), ...both(name, 'cpu', 's/GB')]);
  const rates = warm
    .filter(({ metrics }) => 'p99' in metrics)
    .flatMap(({ name, title }) =>
      KINDS.map((kind, position) => [
        position === 0 ? title : '',
        BROKER_NAMES[kind],
        ...['p50', 'p99', 'p999', 'cpu'].map((figure) => cell(name, figure, kind)),
      ]),
    );
  return [
    '## As fast as the client can',
    table(['Load', 'Chronik, MB/s', 'Kafka, MB/s', 'Chronik, CPU s/GB', 'Kafka, CPU s/GB'], 1, throughputs),
    '## At a fixed rate',
    'Latency is end to end, from the time at which a record was due to be sent until a consumer has it.',
    table(['Load', 'Broker', 'p50, ms', 'p99, ms', 'p99.9, ms', 'CPU of all nodes, % of a core'], 2, rates),
    ...(notes.length === 0 ? [] : ['† May still improve:', notes.map((note) => `- ${note}`).join('\n')]),
    '## Disk, memory and failover',
    table(['Figure', 'Chronik', 'Kafka'], 1, [
      ['bytes written to disk per byte produced, 1 KB records', ...both('produce-1k', 'written')],
      ['peak resident memory under that load, MB', ...both('produce-1k', 'memory')],
      ['bytes written per byte to the disk of 125 MB/s, 4 producers', ...both('limited-disk-4', 'written')],
      ['longest pause of a producer after `kill -9` of its leader (one run), ms', ...both('failover', 'gap')],
    ]),
    '## First minute',
    'One run on a new broker without any warm-up, as in a test or on a laptop.',
    table(
      ['Broker', 'Start to first answer, ms', 'Idle memory, MB', 'Produce 1 KB, MB/s', 'CPU s/GB'],
      1,
      KINDS.map((kind) => [
        BROKER_NAMES[kind],
        ...['start', 'memory', 'throughput', 'cpu'].map((figure) => cell('first-minute', figure, kind)),
      ]),
    ),
    '## The machine',
    machineSection(results),
  ].join('\n\n');
}

/** Returns the page with the part between its two marks replaced. */
export function withFigures(page: string, results: Results): string {
  requirePublishable(results);
  const [begin, end] = [page.indexOf(BEGIN), page.indexOf(END)];
  if (begin < 0 || end < begin) throw new Error(`the page lacks the lines ${BEGIN} and ${END}`);
  return `${page.slice(0, begin)}${BEGIN}\n\n${figuresSection(results)}\n\n${page.slice(end)}`;
}
