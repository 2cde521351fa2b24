import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { SliderBar } from '../../../framework/report/cluster/slider-bar.ts';
import type { LessonActivity } from './activity.ts';
import { moveSlider } from './lessons.ts';
import type { Session } from './session.ts';

interface Props {
  readonly session: Session;
  readonly activity: LessonActivity;
}

/** A lesson's slider, below a chart with the measured consequence of each of its values. */
export function SliderChart({ session, activity: { lesson, step, stop } }: Props): VNode {
  const { label, stops, initial = 0, measure, seeds } = lesson.steps[step]!.slider!;
  const bars = useBars(session, lesson.name, step, stops.length);
  const selected = stop ?? initial;
  const highest = Math.max(Number.MIN_VALUE, ...bars.map(({ value }) => value));
  return (
    <figure class="slider-chart" aria-busy={bars.length < stops.length}>
      <figcaption>
        <b>{measure.label}</b>
        <span class="dim">
          {measure.unit !== undefined && ` (${measure.unit})`}
          {seeds !== undefined && seeds.length > 1 && `, mean of ${seeds.length} runs`}
        </span>
      </figcaption>
      <ol>
        {stops.map((one, i) => (
          <li
            key={i}
            class={bars[i]?.failures ? 'has-failed' : ''}
            aria-current={i === selected ? 'true' : undefined}
            onClick={() => void moveSlider(session, i)}
          >
            <span class="slider-column">
              {bars[i] !== undefined &&
                (bars[i].failures > 0 ? '✗ ' : '') + valueText(bars[i].value)}
              <i style={{ height: `${(5.5 * (bars[i]?.value ?? 0)) / highest}em` }} />
            </span>
            {one.label}
          </li>
        ))}
      </ol>
      <label>
        <input
          type="range"
          min={0}
          max={stops.length - 1}
          value={selected}
          aria-valuetext={stops[selected]!.label}
          style={{ width: `calc(${100 - 100 / stops.length}% + 1em)` }}
          onInput={({ currentTarget }) => void moveSlider(session, currentTarget.valueAsNumber)}
        />
        {label}
      </label>
      {bars.some(({ failures }) => failures > 0) && (
        <p class="fine-print bad">✗ marks a failed check.</p>
      )}
    </figure>
  );
}

/** Returns the bars that the worker has measured so far, from the left. */
function useBars(
  session: Session,
  lesson: string,
  step: number,
  count: number,
): readonly SliderBar[] {
  const [bars, setBars] = useState<readonly SliderBar[]>([]);
  useEffect(() => {
    let isCurrent = true;
    const measureNext = async (): Promise<void> => {
      const bar = await session.query({ kind: 'bar', lesson, step, stop: bars.length });
      if (isCurrent && bar !== undefined) setBars([...bars, bar]);
    };
    if (bars.length < count) void measureNext();
    return () => void (isCurrent = false);
  }, [bars]);
  return bars;
}

function valueText(value: number): string {
  return value.toLocaleString(
    'en',
    value < 100 ? { maximumSignificantDigits: 3 } : { maximumFractionDigits: 0 },
  );
}
