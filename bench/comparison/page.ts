/** Writes the figures of docs/performance.md and README.md, and the chart. The text around the marks is not generated. */
import { median } from '../metrics.ts';
import { barChart } from './chart.ts';
import { LIMITED_BYTES_PER_SECOND } from './limited-disk.ts';
import { show, showFigure, showValues, valuesOf, whyUnsettled } from './report.ts';
import type { Results } from './results.ts';
import { published, type Scenario } from './scenarios.ts';
import { SIDES, type Side } from './sides.ts';

const BEGIN = '<!-- Written by npm run bench from here. -->';
const END = '<!-- Written by npm run bench up to here. -->';
const CHART = 'images/performance.svg';
const LIMITED_DISK = `a disk of ${LIMITED_BYTES_PER_SECOND / 1e6} MB/s`;
const COLORS = { chronik: '#0b5cad', kafka: '#c2570c', caching: '#8fbfec', flushing: '#f3bd94' } as const;
const COMPARED = Object.keys(COLORS) as (keyof typeof COLORS)[];
/** Figures that a compiler's progress does not change. */
const UNTIMED = ['written', 'memory'];
/** Medians that are closer than this count as equal. */
const DIFFERENCE_MIN = 1.05;

type Row = readonly [title: string, scenario: string, figure: string];

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const rule = head.map((_, column) => (column === 0 ? '---' : '---:'));
  return [head, rule, ...rows].map((row) => `| ${row.join(' | ')} |`).join('\n');
}

function scenarioOf(name: string): Scenario {
  return published.find((scenario) => scenario.name === name)!;
}

/** Throws unless the results are complete, at full size, and from one machine and one release of Kafka. */
function requirePublishable(results: Results): void {
  const lacking = published.filter(({ name, sides }) => {
    const result = results[name];
    return result === undefined || result.scale < 1 || sides.some((side) => side !== 'before' && !result.sides[side]);
  });
  if (lacking.length > 0) {
    const names = lacking.map(({ name }) => name).join(',');
    throw new Error(`the page needs every scenario at full size with all sides: add the others with --only ${names}`);
  }
  if (new Set(published.map(({ name }) => JSON.stringify(results[name]!.machine))).size > 1)
    throw new Error('the results are from different machines or releases: repeat the whole run');
}

function middle(results: Results, name: string, figure: string, side: Side = 'chronik'): number {
  return median(valuesOf(results[name]!.sides[side], figure));
}

function mark(results: Results, name: string, figure: string, side: Side): string {
  return UNTIMED.includes(figure) || whyUnsettled(results[name]!.sides[side]) === undefined ? '' : ' †';
}

function cell(results: Results, name: string, figure: string, side: Side): string {
  const series = results[name]!.sides[side];
  if (series === undefined) return '';
  return showFigure(series, figure, scenarioOf(name).metrics[figure]!) + mark(results, name, figure, side);
}

/** The broker with the better figure, with default settings. */
function ahead(results: Results, name: string, figure: string): string {
  const [chronik, kafka] = (['chronik', 'kafka'] as const).map((side) => {
    const values = valuesOf(results[name]!.sides[side], figure);
    // Only a side that fell behind lacks the figure.
    if (values.length === 0) return [Number.POSITIVE_INFINITY];
    return figure === 'throughput' ? values.map((value) => 1 / value) : values;
  }) as [number[], number[]];
  const beats = (costs: number[], others: number[]): boolean =>
    Math.max(...costs) < Math.min(...others) && median(costs) * DIFFERENCE_MIN < median(others);
  if (beats(chronik, kafka)) return 'Chronik';
  return beats(kafka, chronik) ? 'Kafka' : 'neither';
}

/** The sides with other settings get a column if a row has them. */
function comparison(results: Results, rows: readonly Row[]): string {
  const others = COMPARED.slice(2).filter((side) => rows.some(([, name]) => scenarioOf(name).sides.includes(side)));
  return table(
    ['', 'Chronik', 'Kafka', 'Ahead', ...others.map((side) => SIDES[side].title)],
    rows.map(([title, name, figure]) => [
      title,
      cell(results, name, figure, 'chronik'),
      cell(results, name, figure, 'kafka'),
      ahead(results, name, figure),
      ...others.map((side) => cell(results, name, figure, side)),
    ]),
  );
}

function throughputRows(name: string, title = scenarioOf(name).title): Row[] {
  const rows: Row[] = [
    [`**${title}**, MB/s`, name, 'throughput'],
    ['CPU, s/GB', name, 'cpu'],
    ['bytes written to disk per byte', name, 'written'],
  ];
  return rows.filter(([, , figure]) => figure in scenarioOf(name).metrics);
}

function latencyRows(name: string): Row[] {
  return [
    [`**${scenarioOf(name).title}**, p50, ms`, name, 'p50'],
    ['p99, ms', name, 'p99'],
    ['p99.9, ms', name, 'p999'],
    ['CPU, % of a core', name, 'cpu'],
  ];
}

/** Geometric mean of Chronik's CPU time relative to Kafka's. */
function meanCpu(results: Results, loads: readonly Scenario[]): string {
  const logarithms = loads.map(({ name }) =>
    Math.log(middle(results, name, 'cpu') / middle(results, name, 'cpu', 'kafka')),
  );
  const mean = Math.exp(logarithms.reduce((sum, each) => sum + each) / logarithms.length);
  if (Number.isNaN(mean)) return 'a broker fell behind';
  const isUnsettled = loads.some(
    ({ name }) => mark(results, name, 'cpu', 'kafka') + mark(results, name, 'cpu', 'chronik'),
  );
  return `${show(100 * mean, 0)} %${isUnsettled ? ' †' : ''}`;
}

function replicationTable(results: Results): string {
  const of = (name: string, figure: string, side?: Side): number => middle(results, name, figure, side);
  const times = (producers: number): string =>
    `${show(of(`cluster-${producers}`, 'cpu') / of(`produce-${producers}`, 'cpu'), 1)} times`;
  const older = (name: string, text: string): string =>
    results[name]!.sides.before === undefined ? '' : `; ${text} release ${results[name]!.before}`;
  const share = show(of('steady', 'cpu') / of('steady', 'cpu', 'before'), 2);
  return table(
    ['Three nodes of Chronik', ''],
    [
      ['CPU per GB relative to one node, 1 producer', times(1)],
      ['the same with 16 producers', times(16)],
      [
        'CPU at 500 records a second without linger',
        `${show(of('steady', 'cpu'), 0)} % of a core${mark(results, 'steady', 'cpu', 'chronik')}${older('steady', `${share} of`)}`,
      ],
      [
        'Append messages for a single record',
        show(of('single', 'appends'), 1) + older('single', `${show(of('single', 'appends', 'before'), 1)} in`),
      ],
      [
        `a producer's p99 while a fourth node gets its partitions at ${show(of('moves', 'copied'), 0)} MB/s`,
        `${show(of('moves', 'moving'), 0)} ms, ${show(of('moves', 'ratio'), 1)} times the normal`,
      ],
    ],
  );
}

function unsettledSection(results: Results): string[] {
  const notes = published.flatMap(({ name, title }) =>
    (['chronik', 'kafka', 'flushing', 'before'] as const).flatMap((side) => {
      const { sides } = results[name]!;
      const why = whyUnsettled(sides[side]);
      // The sides of a broker share its warm-up.
      if (why === undefined || (side === 'flushing' && whyUnsettled(sides.kafka) !== undefined)) return [];
      return `- ${SIDES[side].title} (${title}): ${why}.`;
    }),
  );
  if (notes.length === 0) return ['Both brokers had settled under every load before they were measured.'];
  return ['† Not settled, so the figure may improve with a longer warm-up (`--patience`):', notes.join('\n')];
}

function machineSection(results: Results): string {
  const runs = [...Map.groupBy(published, ({ name }) => results[name]!.run)];
  const [[run, main], ...others] = runs.sort(([, one], [, other]) => other.length - one.length) as [
    (typeof runs)[number],
    ...typeof runs,
  ];
  const { machine } = results[main[0]!.name]!;
  const repeated = others.flatMap(([, group]) => group.map(({ title }) => title));
  // The scenarios of a setup share one calibration.
  const speed = (id: string, digits: number): string =>
    showValues([...new Set(published.flatMap(({ name }) => results[name]!.calibration?.[id] ?? []))], digits);
  return [
    `All figures are from one run on ${run.slice(0, 10)}${repeated.length === 0 ? '' : `, except for these loads, which were repeated alone: ${repeated.join('; ')}`}.`,
    `Clients and all nodes shared ${machine.cores} cores (${machine.processor}), ${machine.memoryGiB} GiB of memory and one disk, which syncs a block in ${speed('sync.p50', 2)} ms`,
    `and large writes at ${speed('writer', 0)} MB/s. Linux ${machine.kernel}, Node ${machine.node}, Apache Kafka ${machine.kafka}, Java clients ${machine.clients}.`,
  ].join('\n');
}

function pageSection(results: Results): string {
  const volumes = ['sustained', 'limited-disk']
    .flatMap((name) => COMPARED.flatMap((side) => valuesOf(results[name]!.sides[side], 'gigabytes')))
    .sort((one, other) => one - other);
  const gigabytes = [...new Set([show(volumes[0]!, 1), show(volumes.at(-1)!, 1)])].join(' to ');
  return [
    `![Throughput of producers with Chronik and Apache Kafka](${CHART})`,
    '## Sustained writes',
    `One producer writes ${gigabytes} GB to one node, once. The time counts until everything is on the disk.`,
    comparison(results, [
      ...throughputRows('sustained', "this machine's disk"),
      ['peak memory, MB (Kafka with its default heap of 1 GB)', 'sustained', 'memory'],
      ...throughputRows('limited-disk', LIMITED_DISK),
      [`**${scenarioOf('drain').title}** beside a producer at 70 % of its maximum, s`, 'drain', 'seconds'],
      ["the producer's MB/s meanwhile", 'drain', 'throughput'],
    ]),
    '## Bursts',
    'These rounds last a few seconds, so they end before Kafka has to write its page cache. With three nodes, each has a replica of every partition,\nand CPU and bytes are those of all three.',
    comparison(
      results,
      ['produce-1', 'produce-16', 'cluster-1', 'cluster-16', 'lz4', 'zstd', 'cluster-lz4', 'tls', 'consume'].flatMap(
        (name) => throughputRows(name),
      ),
    ),
    '## Latency, start and failover',
    'Latency is end to end, and includes up to 5 ms in which the producer fills a batch.',
    comparison(results, [
      ...['latency', 'zstd-latency', 'cluster-latency', 'distant-latency'].flatMap(latencyRows),
      ['**start** to the first response, ms', 'start', 'start'],
      ['idle memory, MB', 'start', 'memory'],
      ["**`kill -9` of a leader**, the producer's pause, ms", 'failover', 'gap'],
    ]),
    '## The cost of replication',
    replicationTable(results),
    '## The machine',
    machineSection(results),
    ...unsettledSection(results),
  ].join('\n\n');
}

/** The rows of `current` that compare with OpenSearch are measured separately, and stay. */
function readmeSection(results: Results, current: string): string {
  const row = (title: string, name: string, figure: string) => {
    const { digits, unit } = scenarioOf(name).metrics[figure]!;
    const cells = (['chronik', 'kafka'] as const).map((side) => {
      const value = middle(results, name, figure, side);
      return Number.isNaN(value) ? 'fell behind' : `${show(value, digits)} ${unit}${mark(results, name, figure, side)}`;
    });
    return [title, ...cells, ''];
  };
  const cpuRow = (setup: Scenario['setup']): string[] => {
    const loads = published.filter(
      (each) => each.setup === setup && each.sides.includes('kafka') && 'cpu' in each.metrics,
    );
    return [`CPU time over ${loads.length} loads on ${setup}, geometric mean`, meanCpu(results, loads), '100 %', ''];
  };
  const { cores, kafka } = results['start']!.machine;
  const ofKafka = table(
    [`[Measured](docs/performance.md) on ${cores} shared cores`, 'Chronik', `Apache Kafka ${kafka}`, 'OpenSearch 3.5'],
    [
      row('Start to first response', 'start', 'start'),
      row('Memory while it only takes writes (Kafka with its default 1 GB heap)', 'sustained', 'memory'),
      cpuRow('one node'),
      cpuRow('three nodes'),
      row('Writes of one producer to three nodes', 'cluster-1', 'throughput'),
      row(`Sustained writes on ${LIMITED_DISK}`, 'limited-disk', 'throughput'),
    ],
  );
  const figures = [ofKafka, ...(current.match(/^\|[^|]+\|[^|]+\| +\|[^|]+\|$/gm) ?? [])].join('\n');
  return figures.includes('†')
    ? `${figures}\n\n† The broker had not settled after its warm-up, and may improve.`
    : figures;
}

function chartOf(results: Results): string {
  const labels = {
    sustained: 'sustained',
    'limited-disk': `sustained, ${LIMITED_DISK}`,
    ...Object.fromEntries(
      ['produce-1', 'produce-16', 'cluster-1', 'cluster-16'].map((name) => [name, scenarioOf(name).title]),
    ),
  };
  return barChart({
    title: 'Throughput of producers in MB/s; more is better',
    legend: COMPARED.map((side) => ({ name: SIDES[side].title.replaceAll('`', ''), color: COLORS[side] })),
    groups: Object.entries(labels).map(([name, label]) => ({
      label: label + (COMPARED.some((side) => mark(results, name, 'throughput', side) !== '') ? ' †' : ''),
      values: COMPARED.map((side) => middle(results, name, 'throughput', side)),
    })),
  });
}

/** Returns the new contents of the published files, by their paths. `read` returns the current ones. */
export function publishedFiles(results: Results, read: (path: string) => string): Record<string, string> {
  requirePublishable(results);
  const withSection = (path: string, section: string): [string, string] => {
    const page = read(path);
    const [begin, end] = [page.indexOf(BEGIN), page.indexOf(END)];
    if (begin < 0 || end < begin) throw new Error(`${path} lacks the lines ${BEGIN} and ${END}`);
    return [path, `${page.slice(0, begin)}${BEGIN}\n\n${section}\n\n${page.slice(end)}`];
  };
  return Object.fromEntries([
    withSection('docs/performance.md', pageSection(results)),
    withSection('README.md', readmeSection(results, read('README.md'))),
    [`docs/${CHART}`, chartOf(results)],
  ]);
}
