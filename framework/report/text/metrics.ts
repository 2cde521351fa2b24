import pc from 'picocolors';
import type { Histogram, MetricsData } from '../../../sim/index.ts';
import type { RunMeasurements } from '../../definitions/judge/result.ts';
import { MetricsTables, thinned } from './metrics-tables.ts';
import { clean, cut, padded, widthOf } from '../fold.ts';
import { seconds, shortMs } from './run.ts';
import {
  PERCENTILES,
  type Measurements,
  type PercentileName,
  type Percentiles,
} from '../../definitions/measure/measurements.ts';
import type { Overview } from '../../harness/run/overview.ts';
import { byName } from '../../common/lists.ts';
import { rounded } from './measurements.ts';

/** A table whose first column holds names and whose other columns hold numbers. */
interface Table {
  readonly headings: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

/** The minimum width of a numeric column, including the gap before it. */
const NUMBER_WIDTH = 9;
const MAX_NAME = 26;

/** The simulator metrics that have their own table. */
const TABLED: ReadonlySet<string> = new Set([
  'message',
  'rpc',
  'operation',
  'operation under faults',
  'fsync',
  'wait',
]);

const BARS = '▁▂▃▄▅▆▇█';
/** Maximum number of buckets in a sparkline. */
const SPARKLINE_BUCKETS = 44;

/** Formats a run's metrics as tables that fit into 80 columns. */
export function metricsLines(
  data: MetricsData,
  { simMs }: RunMeasurements,
  { measured, byClient = {} }: Pick<Overview, 'measured' | 'byClient'> = {},
): string[] {
  const tables = new MetricsTables(data);
  const all: readonly Table[] = [
    measured === undefined
      ? operationTable(tables, 'operation', 'operation, ms')
      : measuredTable(measured),
    clientTable(byClient),
    operationTable(tables, 'operation under faults', 'under faults, ms'),
    rpcTable(tables),
    typeTable(tables),
    nodeTable(tables),
    fsyncTable(tables),
    hardwareTable(tables, simMs),
    otherTable(tables, 'world'),
    countTable(tables),
    otherTable(tables, 'program'),
  ];
  const lines = [pc.bold(`Metrics over ${seconds(simMs)} of virtual time`)];
  for (const table of all) if (table.rows.length > 0) lines.push('', ...tableLines(table));
  const courses = sparklines(tables);
  if (courses.length > 0) lines.push('', ...courses);
  return lines;
}

/** Returns the exact percentiles of the measured time. `≥` marks a lower bound. */
function measuredTable({ unit, callTime, callTimeByOperation, latency }: Measurements): Table {
  const rows: [string, Percentiles][] = Object.entries(callTimeByOperation);
  if (rows.length > 1) rows.push(['all calls', callTime]);
  if (latency !== undefined) rows.push(['latency from due time', latency]);
  const names = Object.keys(PERCENTILES) as PercentileName[];
  return {
    headings: [`${unit}, ms`, 'count', 'p50', 'p90', 'p99', 'p99.9', 'max'],
    rows: rows
      .filter(([, { count }]) => count > 0)
      .map(([label, { count, atLeast = [], ...ms }]) => [
        label,
        String(count),
        ...names.map((name) => (atLeast.includes(name) ? '≥' : '') + shortMs(ms[name])),
      ]),
  };
}

/** Returns one row per client, with its call times and its longest wait for an answer. */
function clientTable(byClient: NonNullable<Overview['byClient']>): Table {
  const clients = Object.entries(byClient).toSorted(([a], [b]) => byName(a, b));
  return {
    headings: ['client, ms', 'calls', 'failed', 'per s', 'p50', 'p99', 'wait within --time'],
    rows: clients.map(([id, { callTime, unsuccessful, throughput, longestWaitMs = 0 }]) => [
      id,
      ...[callTime.count, unsuccessful, rounded(throughput)].map(String),
      ...[callTime.p50, callTime.p99].map((ms) => (callTime.count === 0 ? '-' : shortMs(ms))),
      shortMs(longestWaitMs),
    ]),
  };
}

function operationTable(tables: MetricsTables, name: string, heading: string): Table {
  return {
    headings: [heading, 'count', 'p50', 'p90', 'p99', 'p99.9', 'max'],
    rows: tables.rows([name], 'type').map((op) => {
      const histogram = tables.histogram(name, 'type', op);
      return [op, String(histogram.count), ...times(histogram, [500, 900, 990, 999, 1000])];
    }),
  };
}

function rpcTable(tables: MetricsTables): Table {
  return {
    headings: ['round trip, ms', 'answered', 'gave up', 'p50', 'p90', 'p99', 'max'],
    rows: tables.rows(['rpc', 'gave-up'], 'type').map((method) => {
      const histogram = tables.histogram('rpc', 'type', method);
      const gaveUp = tables.total('gave-up', 'type', method);
      const counts = [String(histogram.count), String(gaveUp)];
      return [method, ...counts, ...times(histogram, [500, 900, 990, 1000])];
    }),
  };
}

function typeTable(tables: MetricsTables): Table {
  return {
    headings: ['message, one way', 'sent', 'received', 'lost', 'kB sent', 'p50 ms', 'p99 ms'],
    rows: tables.rows(['sent'], 'type').map((type) => {
      const total = (name: string): number => tables.total(name, 'type', type);
      const histogram = tables.histogram('message', 'type', type);
      const counts = [total('sent'), total('received'), total('lost')].map(String);
      return [type, ...counts, kilobytes(total('sent bytes')), ...times(histogram, [500, 990])];
    }),
  };
}

function nodeTable(tables: MetricsTables): Table {
  const names = ['events', 'sent', 'received', 'lost', 'missed'];
  return {
    headings: ['node', 'events', 'sent', 'received', 'lost', 'missed', 'kB sent'],
    rows: tables.rows(names, 'node').map((node) => {
      const counts = names.map((name) => String(tables.total(name, 'node', node)));
      const bytes = kilobytes(tables.total('sent bytes', 'node', node));
      return [node === '' ? '(the world)' : node, ...counts, bytes];
    }),
  };
}

function fsyncTable(tables: MetricsTables): Table {
  return {
    headings: ['fsync, ms', 'count', 'p50', 'p90', 'p99', 'max'],
    rows: tables.rows(['fsync'], 'node').map((node) => {
      const histogram = tables.histogram('fsync', 'node', node);
      return [node, String(histogram.count), ...times(histogram, [500, 900, 990, 1000])];
    }),
  };
}

/** Returns the utilisation and the queueing time of each hardware resource. */
function hardwareTable(tables: MetricsTables, simMs: number): Table {
  const parts = tables.rows(['wait'], 'type');
  const devices = tables
    .rows(['wait'], 'node')
    .flatMap((node) => parts.map((part) => ({ node, part, ...tables.device(node, part) })))
    .filter(({ servers }) => servers > 0);
  return {
    headings: ['hardware, wait in ms', 'served', 'busy', 'p50', 'p90', 'p99', 'max'],
    rows: devices.map(({ node, part, servers, busyUs, waits }) => {
      const share = `${(busyUs / (servers * simMs * 10)).toFixed(1)} %`;
      return [
        `${node} ${part}`,
        String(waits.count),
        share,
        ...times(waits, [500, 900, 990, 1000]),
      ];
    }),
  };
}

/** Returns the measurements that no other table shows. */
function otherTable(tables: MetricsTables, source: 'world' | 'program'): Table {
  const names = tables.names('measures', source);
  return {
    headings: ['measured', 'count', 'min', 'p50', 'p90', 'p99', 'max'],
    rows: names
      .filter((name) => source === 'program' || !TABLED.has(name))
      .flatMap((name) =>
        tables.nodesOf('measures', source, name).map((node) => {
          const histogram = tables.histogram(name, 'node', node, source);
          const percentiles = [500, 900, 990].map((perMille) => histogram.quantile(perMille));
          const figures = [histogram.count, histogram.min, ...percentiles, histogram.max];
          return [`${node} ${name}`, ...figures.map(String)];
        }),
      ),
  };
}

function countTable(tables: MetricsTables): Table {
  return {
    headings: ['counted by nodes', 'times'],
    rows: tables
      .names('counters', 'program')
      .flatMap((name) =>
        tables
          .nodesOf('counters', 'program', name)
          .map((node) => [`${node} ${name}`, String(tables.ownTotal(name, node) ?? 0)]),
      ),
  };
}

function tableLines({ headings, rows }: Table): string[] {
  const names = [headings[0] ?? '', ...rows.map(([name = '']) => clean(name))];
  const nameWidth = Math.min(MAX_NAME, Math.max(...names.map(widthOf)));
  const widths = headings.slice(1).map((heading, i) => {
    const longest = Math.max(heading.length, ...rows.map((row) => row[i + 1]!.length));
    return longest < NUMBER_WIDTH ? NUMBER_WIDTH : longest + 2;
  });
  const line = ([name = '', ...figures]: readonly string[]): string =>
    padded(cut(clean(name), nameWidth), nameWidth) +
    figures.map((figure, i) => figure.padStart(widths[i]!)).join('');
  return [pc.dim(line(headings)), ...rows.map(line)];
}

/** Formats a sparkline over time for each of the main counters. */
function sparklines(tables: MetricsTables): string[] {
  const rows = ['events', 'sent', 'lost', 'gave-up']
    .map((name) => ({ name, ...thinned(tables.course(name), SPARKLINE_BUCKETS) }))
    .filter(({ values }) => values.length > 0);
  const nameWidth = Math.max(0, ...rows.map(({ name }) => name.length));
  return rows.map(({ name, widthMs, values }) => {
    const highest = Math.max(...values);
    const bars = values.map((value) => barOf(value, highest)).join('');
    const peak = `  peak: ${highest} per ${seconds(widthMs)}`;
    return `${name.padEnd(nameWidth)} ${bars}${pc.dim(peak)}`;
  });
}

function barOf(value: number, highest: number): string {
  if (value === 0) return ' ';
  return BARS[Math.ceil((value * BARS.length) / highest) - 1] ?? ' ';
}

/** Formats per-mille quantiles of a histogram in µs as ms. 1000 selects the maximum. */
function times(histogram: Histogram, perMilles: readonly number[]): string[] {
  return perMilles.map((perMille) =>
    histogram.count === 0 ? '-' : shortMs(histogram.quantile(perMille) / 1000),
  );
}

function kilobytes(bytes: number): string {
  return (bytes / 1000).toFixed(1);
}
