import type { VNode } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { useStore } from '../../../../viewer/app/hooks.ts';
import { EXERCISE_SCENARIO } from '../../course-data.ts';
import type { Course } from './course.ts';
import { Editor } from './editor.ts';

export const TEST_KEY = /Mac|iP/.test(navigator.userAgent) ? '⌘S' : 'Ctrl+S';

export function CodePane({ course }: { readonly course: Course }): VNode {
  const { unit, file, saveProblem, visits } = useStore(
    course.store,
    'unit',
    'file',
    'files',
    'saveProblem',
    'visits',
  );
  const parent = useRef<HTMLDivElement>(null);
  useEffect(() => void new Editor(course, parent.current!), [course]);
  const own = course.tabsOf(unit);
  const lower = course.data.units
    .filter(({ lab }) => lab > 1 && lab < unit.lab && unit.buildsOn.length > 0)
    .flatMap(({ files }) => files);
  const note =
    file === EXERCISE_SCENARIO
      ? 'This is the test. It is read-only.'
      : saveProblem
        ? 'Not saved'
        : 'Saved in this browser';
  return (
    <section class="pane code" aria-label="Code">
      <div class="bar">
        <div class="tabs">
          {[...new Set([...own, ...lower, file])].map((path) => (
            <button
              key={path}
              type="button"
              class={own.includes(path) ? '' : 'lower'}
              aria-pressed={path === file}
              onClick={() => course.store.set({ file: path })}
            >
              {path}
            </button>
          ))}
        </div>
        <button type="button" class="primary" onClick={() => void course.test()}>
          Test <kbd>{TEST_KEY}</kbd>
        </button>
      </div>
      <div class="editor" ref={parent} />
      <p class="foot">
        <span>{note}</span>
        <span>
          {visits.length > 0 && 'Click an underlined value to ask why. '}
          Esc, then Tab, leaves the editor.
        </span>
      </p>
    </section>
  );
}
