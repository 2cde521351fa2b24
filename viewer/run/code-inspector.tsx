import type { VNode } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { codeLine } from '../../harness/explain/code-lines.ts';
import type { Step } from '../../harness/explain/recording.ts';
import { valuesText } from '../../report/trace/code-words.ts';
import { useStore } from '../app/hooks.ts';
import { isSamePlace, type Place, type RecordedCode } from '../model/recorded-code.ts';
import { WrappingList } from '../parts/wrapping-list.tsx';
import { clockText } from '../time/clock-text.ts';
import { FieldChanges } from './field-changes.tsx';
import type { RunApp } from './run-app.ts';
import type { Inspected } from './run-state.ts';

const TITLES: Readonly<Record<Inspected, string>> = {
  state: 'Before and after',
  steps: 'Steps',
  line: 'Line',
};

/** The column next to the source code: the event's state and steps, or the events of a line. */
export function CodeInspector({ app }: { readonly app: RunApp }): VNode {
  const { inspected, place } = useStore(app.store, 'inspected', 'place', 'selected');
  return (
    <div class="inspector">
      <div class="chips" role="group" aria-label="Details of the code">
        {(['state', 'steps', 'line'] as const).map((name) => (
          <button
            key={name}
            type="button"
            class="chip"
            aria-pressed={inspected === name}
            onClick={() => app.store.set({ inspected: name })}
          >
            {TITLES[name]}
          </button>
        ))}
      </div>
      {inspected === 'state' && (
        <div class="column scroll" tabIndex={0}>
          <FieldChanges app={app} />
        </div>
      )}
      {inspected === 'steps' && <Steps app={app} />}
      {inspected === 'line' &&
        (place === undefined ? (
          <p class="empty">Click a line to list the events that ran it.</p>
        ) : (
          <LineEvents app={app} place={place} />
        ))}
    </div>
  );
}

function valuesOf({ recording }: RecordedCode, steps: readonly Step[]): string {
  return valuesText(codeLine(recording, steps), 120);
}

/** Lists the selected event's steps in order, including every iteration of a loop. */
function Steps({ app }: { readonly app: RunApp }): VNode {
  const { code } = app.model;
  const steps = code.stepsAt(app.selectedEvent);
  if (steps.length === 0) return <p class="empty">No steps were recorded.</p>;
  const row = (i: number): VNode => {
    const site = code.siteOf(steps[i]!);
    return (
      <button key={i} type="button" class="code-row" onClick={() => app.store.set({ place: site })}>
        <span class="dim">{site.line}</span>
        <span>
          <code>{site.text}</code>{' '}
          <span class="code-values">
            {site.kind === 'resume' ? 'resumes' : valuesOf(code, [steps[i]!])}
          </span>
        </span>
      </button>
    );
  };
  return <WrappingList label="Steps of the event" count={steps.length} current={-1} row={row} />;
}

/** Lists the events that ran a line, each with the values that the line saw. */
function LineEvents({ app, place }: { readonly app: RunApp; readonly place: Place }): VNode {
  const { code, data } = app.model;
  const [query, setQuery] = useState('');
  const all = useMemo(
    () =>
      code.eventsOf(place).map(({ event, node, steps }) => {
        const own = steps.filter((step) => isSamePlace(code.siteOf(step), place));
        return { event, node, values: valuesOf(code, own) };
      }),
    [code, place.file, place.line],
  );
  const found = all.filter(({ node, values }) => `${node} ${values}`.includes(query));
  const current = found.findIndex(({ event }) => event === app.selectedEvent);
  const row = (i: number): VNode => {
    const { event, node, values } = found[i]!;
    return (
      <button
        key={i}
        type="button"
        class="code-row of-event"
        aria-current={i === current ? 'true' : undefined}
        onClick={() => app.showCode({ event, place })}
      >
        <span class="story-time">{clockText(data.timeUs[data.firstOf(event)] ?? 0)}</span>
        <span>
          <b>{app.named(node)}</b> <span class="code-values">{values}</span>
        </span>
      </button>
    );
  };
  return (
    <>
      <p class="line-head">
        <span>
          Line {place.line}: {all.length} {all.length === 1 ? 'event' : 'events'}
        </span>
        <input
          type="search"
          placeholder="Filter"
          aria-label="Filter the events by node or value"
          value={query}
          onInput={({ currentTarget }) => setQuery(currentTarget.value)}
        />
      </p>
      <WrappingList label="Events of the line" count={found.length} current={current} row={row} />
    </>
  );
}
