/** Measures the consequence of one position of a lesson's slider. */
import type { Registry } from '../../pack/registry.ts';
import { executeSpec, type Engine } from '../../loader/live/execute-spec.ts';
import { stepSpec, type Lesson } from '../../pack/lesson.ts';
import { finalState } from './cluster-data.ts';

export interface SliderBar {
  /** The slider's measure, averaged over its seeds. */
  readonly value: number;
  /** The number of seeds whose run failed a check. */
  readonly failures: number;
}

/** Runs the stop `stop` of the slider in the step `step`, once for each of the slider's seeds. */
export async function sliderBar(
  registry: Registry,
  { lesson, step, stop }: { readonly lesson: Lesson; readonly step: number; readonly stop: number },
  engine: Engine,
): Promise<SliderBar> {
  const spec = stepSpec(lesson, step, stop);
  const { measure, seeds = [spec.seed] } = lesson.steps[step]!.slider!;
  let [sum, failures] = [0, 0];
  for (const seed of seeds) {
    const { report } = await executeSpec(registry, { ...spec, seed }, 'picture', engine);
    sum += measure.read(finalState(report, registry.viewsOf(spec.scenario)));
    if (report.result.verdict !== 'pass') failures++;
  }
  return { value: sum / seeds.length, failures };
}
