import { failureTitle } from '../../../framework/report/failed-check.ts';
import type { Head } from '../app/app.ts';
import type { RunModel } from '../model/run-model.ts';
import type { Axis } from '../time/axis.ts';
import { clockText } from '../time/clock-text.ts';
import { lengthText } from '../time/ticks.ts';
import { wholeOf, type TimeWindow } from '../time/time-window.ts';
import { failureWindow } from './initial-view.ts';
import { rowParts, type RowParts } from './rows.ts';
import { runCaveats } from '../../../framework/report/text/survival.ts';

/** The values that the timeline page computes once per run. */
export interface RunSummary {
  /** The two time axes: `even` is drawn to scale, and `short` has its idle gaps shortened. */
  readonly axes: { readonly even: Axis; readonly short: Axis };
  readonly head: Head;
  readonly shades: readonly TimeWindow[];
  readonly violations: readonly number[];
  readonly parts: RowParts;
}

export function summarizeRun(model: RunModel): RunSummary {
  const { data, faults, story, shortTime } = model;
  const { endUs, timeUs } = data;
  const { result, version } = data.about;
  const { scenario, seed, derivation, verdict, reason } = result;
  const axisOf = (bounds: TimeWindow): Axis => ({
    events: timeUs,
    bounds,
    least: 1,
    label: (us, step) => clockText(Math.max(0, us), step),
    distance: lengthText,
  });
  const axes = { even: axisOf(wholeOf(endUs)), short: axisOf(wholeOf(endUs, shortTime)) };
  const hasFailed = model.violation !== undefined;
  return {
    head: {
      verdict,
      name: result.experiment ?? scenario,
      note: [
        `seed ${seed}`,
        ...[version === 'shrunk' ? version : (derivation ?? [])].flat(),
        ...runCaveats(result),
      ].join('; '),
      violation: reason === undefined ? undefined : { kind: failureTitle(result), reason },
    },
    axes,
    shades: faults.map(({ fromUs, untilUs }) => {
      return { fromUs, untilUs: Math.min(untilUs, endUs) };
    }),
    violations: story.filter(({ kind }) => kind === 'violation').map((item) => item.timeUs),
    parts: rowParts(model, hasFailed ? failureWindow(model, axes.short.bounds) : axes.even.bounds),
  };
}
