import { QUIET } from '../model/run-data.ts';
import type { VNode } from 'preact';
import { useStore } from '../app/hooks.ts';
import { recordText } from '../model/fault-text.ts';
import { clockText } from '../time/clock-text.ts';
import { lengthText } from '../time/ticks.ts';
import { Payload } from './payload.tsx';
import type { RunApp } from './run-app.ts';
import { FATE_WORDS } from './tooltips.ts';

/** If a chain of causes is longer than this, its timer events are omitted. */
const SHORT_CHAIN = 6;
/** The maximum number of causes, and of effects, that are listed for the selected event. */
const MAX_EVENTS = 40;

/** The tab that shows the selected event with its payload, causes and effects. */
export function EventPanel({ app }: { readonly app: RunApp }): VNode {
  const { selected } = useStore(app.store, 'selected', 'operation');
  const { data, causality, faults } = app.model;
  if (selected < 0) {
    return (
      <p class="empty">
        Nothing is selected. Click a message, an event or an operation, or press <kbd>→</kbd> to
        step through the events.
      </p>
    );
  }
  const event = data.event[selected] as number;
  const first = causality.recordOf[event] ?? selected;
  const record = data.record(first);
  const notes = notesOf(app, first, event);
  const chain = causality.chainOf(event).slice(1);
  const notable = chain.filter((e) => !QUIET.has(data.kindAt(causality.recordOf[e] ?? 0)));
  const causes = chain.length <= SHORT_CHAIN ? chain : notable;
  const effects = causality.effectsOf(event);
  return (
    <div class="column scroll details" tabIndex={0}>
      <h2>
        <span class="node-name">{app.named(record.node ?? 'world')}</span>{' '}
        {app.named(recordText(faults, { ...record, payload: undefined }))}
      </h2>
      <p class="dim">
        event {event} at {clockText(record.timeUs, 1)}
        {record.incarnation !== undefined &&
          record.incarnation > 1 &&
          `, incarnation ${record.incarnation}`}
      </p>
      <Message app={app} record={first} />
      <Payload app={app} record={first} />
      <Operation app={app} />
      <EventList app={app} title="In this event" records={notes} empty="Nothing was recorded." />
      <EventList
        app={app}
        title={causes === chain ? 'Causes, nearest first' : 'Causes without timers, nearest first'}
        records={causes.map((e) => causality.recordOf[e] ?? -1)}
        empty="The scenario's setup scheduled this event."
      />
      <EventList
        app={app}
        title="Effects"
        records={effects.map((e) => causality.recordOf[e] ?? -1)}
        empty="This event caused no other event."
      />
    </div>
  );
}

function notesOf({ model: { data } }: RunApp, first: number, event: number): number[] {
  const notes: number[] = [];
  for (let i = first + 1; data.event[i] === event; i++) notes.push(i);
  return notes;
}

function Message({ app, record }: { readonly app: RunApp; readonly record: number }): VNode | null {
  const { flights, data } = app.model;
  const flight = flights.endedBy(record);
  if (flight === undefined) return null;
  const sent = flights.sent[flight] as number;
  const took = (flights.untilUs[flight] as number) - (flights.fromUs[flight] as number);
  return (
    <p>
      Sent at{' '}
      <button type="button" class="link" onClick={() => app.select(sent, 'Event')}>
        {clockText(data.timeUs[sent] as number, 1)}
      </button>
      , {FATE_WORDS[flights.fateOf(flight)]}, after {lengthText(took)}.
    </p>
  );
}

function Operation({ app }: { readonly app: RunApp }): VNode | null {
  const operation = app.model.operations.get(app.state.operation);
  if (operation === undefined) return null;
  return (
    <p>
      Operation of {app.named(operation.client)}:{' '}
      <button
        type="button"
        class="link"
        onClick={() => app.selectOperation(operation, 'Operations')}
      >
        {app.named(operation.text)}
      </button>
    </p>
  );
}

interface EventListProps {
  readonly app: RunApp;
  readonly title: string;
  readonly records: readonly number[];
  readonly empty: string;
}

function EventList({ app, title, records, empty }: EventListProps): VNode {
  const { data, faults } = app.model;
  const listed = records.filter((i) => i >= 0).slice(0, MAX_EVENTS);
  return (
    <section>
      <h3>
        {title} {records.length > 1 && <span class="dim">{records.length}</span>}
      </h3>
      {listed.length === 0 && <p class="dim">{empty}</p>}
      {listed.map((i) => {
        const record = data.record(i);
        return (
          <button key={i} type="button" class="event-row" onClick={() => app.select(i, 'Event')}>
            <span class="story-time">{clockText(record.timeUs)}</span>
            <span class="story-who">{app.named(record.node ?? '')}</span>
            <span class="story-text">{app.named(recordText(faults, record))}</span>
          </button>
        );
      })}
      {records.length > MAX_EVENTS && <p class="dim">and {records.length - MAX_EVENTS} more</p>}
    </section>
  );
}
