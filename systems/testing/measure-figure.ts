import type { Figure, Pack } from '../../harness/index.ts';
import { type MeasuredCurve, measuredCurves, runsOf } from '../../report/figure/measured.ts';
import { runScenario } from '../../testing/index.ts';

/**
 * Measures a figure in the current thread, with the seeds that `faultlab figure` uses.
 * @param layers the layers of a known bug. Default: the reference implementation
 * @throws Error if a run fails, because a failed run measures nothing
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
