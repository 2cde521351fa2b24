import { stepSpec, type Lesson, type LessonStep } from '../../../framework/pack/lesson.ts';
import { clockText } from '../time/clock-text.ts';
import { isSameSpec } from './activity.ts';

function windowMsOf({ windowMs = [0, Infinity], slider }: LessonStep): readonly [number, number] {
  return slider?.stops[slider.initial ?? 0]!.windowMs ?? windowMs;
}

/**
 * Returns a notice for a step that starts before the time at which the previous step ended. Without
 * it, the reader would see the nodes lose state for no reason.
 */
export function rewindNotice(lesson: Lesson, step: number): string | undefined {
  if (step === 0) return undefined;
  const [fromMs] = windowMsOf(lesson.steps[step]!);
  if (fromMs >= windowMsOf(lesson.steps[step - 1]!)[1]) return undefined;
  return isSameSpec(stepSpec(lesson, step), stepSpec(lesson, step - 1))
    ? `Rewound to ${clockText(fromMs * 1000)}`
    : 'Starting over';
}
