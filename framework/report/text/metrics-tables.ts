import {
  Histogram,
  type MetricKey,
  type MetricsData,
  type SeriesData,
} from '../../../sim/index.ts';
import { byName } from '../../common/lists.ts';

/** The dimension by which a metrics table is grouped. */
export type Side = 'node' | 'type';

/**
 * The metrics of one hardware resource of a node, such as its CPU. `servers` is the number of
 * requests that the resource can serve at once, as in queueing theory.
 */
export interface Device {
  readonly servers: number;
  /** Total busy time of all of the resource's servers, in µs. */
  readonly busyUs: number;
  readonly waits: Histogram;
}

/** Queries a run's metrics, aggregated by node or by type. */
export class MetricsTables {
  private readonly data: MetricsData;

  constructor(data: MetricsData) {
    this.data = data;
  }

  /** Returns the names of the metrics that programs report, or that the simulator reports. */
  names(kind: 'counters' | 'measures', source: MetricKey['source']): string[] {
    const own = this.data[kind].filter((row) => row.source === source);
    return [...new Set(own.map(({ name }) => name))];
  }

  /** Returns the nodes or types that have any of these simulator metrics. */
  rows(names: readonly string[], side: Side): string[] {
    const all: readonly MetricKey[] = [...this.data.counters, ...this.data.measures];
    const having = all.filter((row) => row.source === 'world' && names.includes(row.name));
    return [...new Set(having.map((row) => row[side]))].toSorted(byName);
  }

  /** Returns the total of a simulator counter, for one node or type if given. */
  total(name: string, side?: Side, row?: string): number {
    return this.data.counters
      .filter((counter) => isOf(counter, 'world', name, side, row))
      .reduce((sum, counter) => sum + counter.total, 0);
  }

  /** Returns the metrics of a node's hardware resource. `servers` is 0 if it has none. */
  device(node: string, part: string): Device {
    const isIts = (row: MetricKey): boolean => row.node === node && row.type === part;
    const total = (name: string): number =>
      this.data.counters.find((row) => isOf(row, 'world', name) && isIts(row))?.total ?? 0;
    const wait = this.data.measures.find((row) => isOf(row, 'world', 'wait') && isIts(row));
    const waits = wait === undefined ? new Histogram() : Histogram.from(wait.histogram);
    return { servers: total('servers'), busyUs: total('busy'), waits };
  }

  /** Returns the total of a counter that a node's program reports. */
  ownTotal(name: string, node: string): number | undefined {
    return this.data.counters.find((counter) => isOf(counter, 'program', name, 'node', node))
      ?.total;
  }

  /** Merges the histograms of a metric, for one node or type if given. */
  histogram(
    name: string,
    side?: Side,
    row?: string,
    source: MetricKey['source'] = 'world',
  ): Histogram {
    const merged = new Histogram();
    for (const measure of this.data.measures) {
      if (isOf(measure, source, name, side, row)) merged.merge(Histogram.from(measure.histogram));
    }
    return merged;
  }

  /** Returns the nodes that have this metric. */
  nodesOf(kind: 'counters' | 'measures', source: MetricKey['source'], name: string): string[] {
    const own = this.data[kind].filter((row) => isOf(row, source, name));
    return [...new Set(own.map(({ node }) => node))].toSorted(byName);
  }

  /** Returns a counter's time series, summed over all nodes and types, in equal buckets. */
  course(name: string): { readonly widthMs: number; readonly values: readonly number[] } {
    const parts = this.data.counters
      .filter((counter) => isOf(counter, 'world', name))
      .map(({ series }) => series);
    const widthMs = Math.max(0, ...parts.map((part) => part.widthMs));
    const values: number[] = [];
    for (const part of parts) {
      const perBucket = widthMs / part.widthMs;
      part.values.forEach((value, i) => {
        const at = Math.floor(i / perBucket);
        while (values.length <= at) values.push(0);
        values[at] = (values[at] as number) + value;
      });
    }
    return { widthMs, values };
  }
}

/** Sums adjacent buckets of a series until it has at most `maxValues` values. */
export function thinned(
  { widthMs, values }: Pick<SeriesData, 'widthMs' | 'values'>,
  maxValues: number,
): Pick<SeriesData, 'widthMs' | 'values'> {
  const per = Math.max(1, Math.ceil(values.length / maxValues));
  const sums: number[] = [];
  for (let i = 0; i < values.length; i += per) {
    sums.push(values.slice(i, i + per).reduce((sum, value) => sum + value, 0));
  }
  return { widthMs: widthMs * per, values: sums };
}

function isOf(
  key: MetricKey,
  source: MetricKey['source'],
  name: string,
  side?: Side,
  row?: string,
): boolean {
  return key.source === source && key.name === name && (side === undefined || key[side] === row);
}
