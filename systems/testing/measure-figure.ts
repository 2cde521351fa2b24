import type { Figure, Pack } from '../../framework/authoring/index.ts';
import {
  type MeasuredCurve,
  measuredCurves,
  runsOf,
} from '../../framework/report/figure/measured.ts';
import { runScenario } from '../../tools/testing/index.ts';

/**
 * Runs a figure's scenario in the current thread, with the seeds that `faultlab figure` uses, and
 * returns the measured curves.
 * @param layers the replacements that inject a known bug. Default: the reference implementation
 * @throws Error if a run does not end as expected, or does not report the figure's measurement
 */
export async function measureFigure(
  { scenarios }: Pack,
  figure: Figure,
  layers?: object,
): Promise<MeasuredCurve[]> {
  const scenario = scenarios.find(({ name }) => name === figure.scenario)!;
  const samples: number[][] = [];
  for (const { curve, params } of runsOf(figure)) {
    const values: number[] = [];
    for (let seed = 1; seed <= (curve.runs ?? figure.runs); seed++) {
      const { result } = await runScenario(scenario, seed, { params, layers });
      const value = result.activity[figure.measure];
      if (result.verdict !== scenario.expect || value === undefined) {
        throw new Error(`${scenario.name} measured no "${figure.measure}": ${result.reason}`);
      }
      values.push(value);
    }
    samples.push(values);
  }
  return measuredCurves(figure, samples);
}
