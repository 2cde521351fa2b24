import {
  Histogram,
  type CounterRow,
  type HistogramData,
  type MeasureRow,
  type MetricsData,
} from '../../../sim/index.ts';
import type { RunResult } from '../../definitions/judge/result.ts';

/** A histogram together with its percentiles, so that readers need not compute them. */
export interface MeasureFigures extends Omit<MeasureRow, 'histogram'>, HistogramData {
  readonly p50: number;
  readonly p90: number;
  readonly p99: number;
  readonly p999: number;
}

/** The content of `metrics.json`, which `--metrics --json` also prints. */
export interface MetricsFile {
  readonly format: 1;
  readonly kind: 'metrics';
  readonly scenario: string;
  readonly seed: string;
  readonly digest: string;
  readonly simMs: number;
  readonly counters: readonly CounterRow[];
  readonly measures: readonly MeasureFigures[];
  /** The exact measurements of an experiment. The histograms above cover the whole run. */
  readonly measured?: RunResult['measured'];
}

/** Converts a run's metrics to the exported format. */
export function metricsFile(
  { counters, measures }: MetricsData,
  { scenario, seed, digest, simMs, measured }: RunResult,
): MetricsFile {
  return {
    format: 1,
    kind: 'metrics',
    scenario,
    seed,
    digest,
    simMs,
    ...(measured && { measured }),
    counters,
    measures: measures.map(({ histogram, ...rest }) => ({
      ...rest,
      ...histogram,
      ...percentiles(histogram),
    })),
  };
}

function percentiles(data: HistogramData): Record<'p50' | 'p90' | 'p99' | 'p999', number> {
  const histogram = Histogram.from(data);
  return {
    p50: histogram.quantile(500),
    p90: histogram.quantile(900),
    p99: histogram.quantile(990),
    p999: histogram.quantile(999),
  };
}
