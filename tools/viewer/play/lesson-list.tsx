import type { VNode } from 'preact';
import { openChallenge, openStep } from './lessons.ts';
import { progressOf } from './progress.ts';
import type { Session } from './session.ts';

interface ListProps {
  readonly session: Session;
  /** Called when the user chooses an entry. */
  readonly onChoose?: () => void;
}

/** The lessons and challenges of the current system, with the user's progress. */
export function LessonList({ session, onChoose }: ListProps): VNode {
  const lessons = session.state.system?.lessons ?? [];
  const entry = (title: string, note: string, isDone: boolean, open: () => unknown): VNode => (
    <button
      key={title}
      type="button"
      onClick={() => {
        onChoose?.();
        open();
      }}
    >
      <span>{title}</span>
      <small class={isDone ? 'good' : 'dim'}>{note}</small>
    </button>
  );
  const challenges = lessons.filter(({ challenge }) => challenge !== undefined);
  return (
    <div class="menu-list">
      {lessons.length > 0 && <h3 class="eyebrow">Lessons</h3>}
      {lessons.map((lesson) => {
        const { done } = progressOf(lesson.name);
        const left = [...lesson.steps.keys()].filter((step) => !done.includes(step));
        const [count, isDone] = [lesson.steps.length - left.length, left.length === 0];
        const started =
          count === 0 ? lesson.source : `${count} of ${lesson.steps.length} steps done`;
        const open = (): unknown => openStep(session, lesson, left[0] ?? 0);
        return entry(lesson.title, isDone ? '✓ Completed' : started, isDone, open);
      })}
      {challenges.length > 0 && <h3 class="eyebrow">Challenges</h3>}
      {challenges.map((lesson) => {
        const { isSolved } = progressOf(lesson.name);
        const open = (): unknown => openChallenge(session, lesson);
        return entry(lesson.challenge!.title, isSolved ? '✓ Solved' : '', isSolved, open);
      })}
    </div>
  );
}
