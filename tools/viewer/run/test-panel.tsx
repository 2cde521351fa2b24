import type { VNode } from 'preact';
import { useMemo } from 'preact/hooks';
import { useStore } from '../app/hooks.ts';
import { testSteps } from '../model/test-steps.ts';
import { WrappingList } from '../parts/wrapping-list.tsx';
import { clockText } from '../time/clock-text.ts';
import type { RunApp } from './run-app.ts';

/** The tab that lists what the test itself did. */
export function TestPanel({ app }: { readonly app: RunApp }): VNode {
  const { model, at } = useStore(app.store, 'model', 'at');
  const steps = useMemo(() => testSteps(model), [model]);
  if (steps.length === 0) return <p class="empty">No steps of the test were recorded.</p>;
  const current = steps.findLastIndex(({ event }) => event <= model.data.event[at]!);
  const row = (i: number): VNode => {
    const step = steps[i]!;
    return (
      <button
        key={i}
        type="button"
        class="code-row of-event"
        aria-current={i === current ? 'true' : undefined}
        onClick={() => app.showCode(step)}
      >
        <span class="story-time">{clockText(step.timeUs)}</span>
        <span>
          {step.place === undefined ? app.named(step.text) : <code>{step.text}</code>}{' '}
          <span class="code-values">{step.values}</span>
        </span>
      </button>
    );
  };
  return (
    <WrappingList label="Steps of the test" count={steps.length} current={current} row={row} />
  );
}
