import type { VNode } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { useStore } from '../app/hooks.ts';
import type { Place } from '../model/recorded-code.ts';
import { WrappingList } from '../parts/wrapping-list.tsx';
import { clockText } from '../time/clock-text.ts';
import type { RunApp } from './run-app.ts';
import type { Inspected } from './run-state.ts';
import { WhyPanel } from './why-panel.tsx';

const TITLES: Readonly<Record<Inspected, string>> = {
  why: 'Why?',
  steps: 'Steps',
  line: 'Line',
};

/** The column next to the source: the trail, the event's steps, or a line's events. */
export function CodeInspector({ app }: { readonly app: RunApp }): VNode {
  const { inspected, place } = useStore(app.store, 'inspected', 'place', 'selected', 'trail');
  return (
    <div class="inspector">
      <div class="chips" role="group" aria-label="Details of the code">
        {(['why', 'steps', 'line'] as const).map((name) => (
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
      {inspected === 'why' && <WhyPanel app={app} />}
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

/** Lists the selected event's steps in order, including every iteration of a loop. */
function Steps({ app }: { readonly app: RunApp }): VNode {
  const { code } = app.model;
  const steps = code.why.linesAt(app.selectedEvent);
  if (steps.length === 0) return <p class="empty">No steps were recorded.</p>;
  const row = (i: number): VNode => {
    const step = steps[i]!;
    const { site } = step;
    return (
      <button
        key={i}
        type="button"
        class="code-row"
        onClick={() => app.store.set({ place: site, trail: [{ step }] })}
      >
        <span class="dim">{site.line}</span>
        <span>
          <code>{site.text}</code> <span class="code-values">{code.why.textOf(step)}</span>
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
      code.eventsOf(place).map(({ event, node }) => {
        const step = code.stepOf({ event, place });
        return { event, node, values: step === undefined ? '' : code.why.textOf(step) };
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
