import { Histogram, type HistogramData } from './histogram.ts';
import type { MeterSource } from './meter.ts';
import { Series, type SeriesData } from './series.ts';

/** Identifies a metric. */
export interface MetricKey {
  readonly source: MeterSource;
  readonly name: string;
  /** The node that the metric applies to, or an empty string if there is none. */
  readonly node: string;
  /** A message type, method, operation or device, or an empty string if there is none. */
  readonly type: string;
}

/** A counter, with its total and its time series. */
export interface CounterRow extends MetricKey {
  readonly total: number;
  readonly series: SeriesData;
}

/** A distribution of sizes or durations, with its histogram and its time series. */
export interface MeasureRow extends MetricKey {
  readonly histogram: HistogramData;
  readonly series: SeriesData;
}

/** All metrics of a run as plain data, in order of first use. */
export interface MetricsData {
  readonly counters: readonly CounterRow[];
  readonly measures: readonly MeasureRow[];
}

interface Counter {
  readonly key: MetricKey;
  total: number;
  readonly series: Series;
}

interface Measure {
  readonly key: MetricKey;
  readonly histogram: Histogram;
  readonly series: Series;
}

/** Nested maps keyed by metric name, node and type. */
type ByName<T> = Map<string, Map<string, Map<string, T>>>;

/** Stores counters and histograms by name, node and type, each with a time series. */
export class Metrics {
  private readonly counters: Record<MeterSource, ByName<Counter>> = emptyTables();
  private readonly measures: Record<MeterSource, ByName<Measure>> = emptyTables();

  count(
    atUs: number,
    source: MeterSource,
    name: string,
    node: string,
    type: string,
    by: number,
  ): void {
    const counter = this.counterOf(source, name, node, type);
    counter.total += by;
    counter.series.add(atUs, by);
  }

  /**
   * Adds the length of a time range to a counter, spread over the series buckets that it covers.
   */
  span(
    fromUs: number,
    untilUs: number,
    source: MeterSource,
    name: string,
    node: string,
    type: string,
  ): void {
    const counter = this.counterOf(source, name, node, type);
    counter.total += untilUs - fromUs;
    if (untilUs > fromUs) counter.series.addSpan(fromUs, untilUs);
  }

  measure(
    atUs: number,
    source: MeterSource,
    name: string,
    node: string,
    type: string,
    value: number,
  ): void {
    const place = placeIn(this.measures[source], name, node);
    let measure = place.get(type);
    if (measure === undefined) {
      const key = { source, name, node, type };
      measure = { key, histogram: new Histogram(), series: new Series('max') };
      place.set(type, measure);
    }
    measure.histogram.record(value);
    measure.series.add(atUs, value);
  }

  /** Discards all metrics, for when a run starts over. */
  clear(): void {
    for (const source of ['world', 'program'] as const) {
      this.counters[source].clear();
      this.measures[source].clear();
    }
  }

  private counterOf(source: MeterSource, name: string, node: string, type: string): Counter {
    const place = placeIn(this.counters[source], name, node);
    let counter = place.get(type);
    if (counter === undefined) {
      const key = { source, name, node, type };
      place.set(type, (counter = { key, total: 0, series: new Series('sum') }));
    }
    return counter;
  }

  toData(): MetricsData {
    return {
      counters: all(this.counters).map(({ key, total, series }) => ({
        ...key,
        total,
        series: series.toData(),
      })),
      measures: all(this.measures).map(({ key, histogram, series }) => ({
        ...key,
        histogram: histogram.toData(),
        series: series.toData(),
      })),
    };
  }
}

function emptyTables<T>(): Record<MeterSource, ByName<T>> {
  return { world: new Map(), program: new Map() };
}

function placeIn<T>(table: ByName<T>, name: string, node: string): Map<string, T> {
  let byNode = table.get(name);
  if (byNode === undefined) table.set(name, (byNode = new Map()));
  let byType = byNode.get(node);
  if (byType === undefined) byNode.set(node, (byType = new Map()));
  return byType;
}

function all<T>({ world, program }: Record<MeterSource, ByName<T>>): T[] {
  const found: T[] = [];
  for (const table of [world, program]) {
    for (const byNode of table.values()) {
      for (const byType of byNode.values()) found.push(...byType.values());
    }
  }
  return found;
}
