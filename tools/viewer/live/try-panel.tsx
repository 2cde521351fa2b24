import type { VNode } from 'preact';
import type { FaultAction } from '../../../sim/index.ts';
import { MAX_MOVE_AT_MS } from '../../../framework/pack/moves.ts';
import { useStore } from '../app/hooks.ts';
import type { Session } from '../play/session.ts';
import { withFaultTimes, type Times } from '../play/reschedule.ts';
import { RunSettings } from '../play/settings.tsx';
import { MoveList } from '../play/move-list.tsx';

interface Props {
  readonly session: Session;
}

/** The timeline's tab for changing the run: its settings, its faults and the user's moves. */
export function TryPanel({ session }: Props): VNode {
  useStore(session.store, 'spec');
  return (
    <div class="column scroll details try" tabIndex={0}>
      <RunSettings session={session} />
      <h2>Faults</h2>
      <Faults session={session} />
      <MoveList session={session} />
    </div>
  );
}

function Faults({ session }: Props): VNode {
  const { faults } = useStore(session.store, 'faults', 'notices');
  const traced = session.player.app.model.faults;
  const scripted = traced.filter(({ id }) => !faults.some((fault) => fault.id === id)).length;
  return (
    <>
      {faults.length + scripted === 0 && <p class="dim">This run has no faults.</p>}
      {scripted > 0 && (
        <p class="dim">
          The scenario's script injects {scripted} {scripted === 1 ? 'fault' : 'faults'}, which
          cannot be edited.
        </p>
      )}
      <ul class="try-faults">
        {faults.length > 0 && (
          <li class="try-units dim" aria-hidden="true">
            <span>from, ms</span>
            <span>until, ms</span>
          </li>
        )}
        {faults
          .toSorted((a, b) => a.atMs - b.atMs)
          .map((fault) => (
            <FaultRow key={fault.id} session={session} fault={fault} />
          ))}
      </ul>
    </>
  );
}

/** Says why a fault cannot have some times. Returns undefined if it can. */
function problemOf({ atMs, untilMs }: Times): string | undefined {
  if (!(atMs >= 0)) return 'A fault must start at 0 ms or later.';
  if (untilMs !== undefined && untilMs <= atMs)
    return `A fault must end after it starts, but ${untilMs} ms is not after ${atMs} ms.`;
  if ((untilMs ?? atMs) > MAX_MOVE_AT_MS) return `A time can be at most ${MAX_MOVE_AT_MS} ms.`;
  return undefined;
}

/** A fault with inputs for its times, so that it can be moved without a pointer. */
function FaultRow({ session, fault }: Props & { readonly fault: FaultAction }): VNode {
  // A planned fault that matched no node never started, so it may be missing from the trace.
  const traced = session.player.app.model.faults.find((one) => one.id === fault.id);
  const text =
    traced === undefined ? `${fault.kind} (no effect)` : session.player.named(traced.text);
  const { id, atMs, untilMs } = fault;
  const timeInput = (name: 'atMs' | 'untilMs', label: string): VNode => (
    <input
      type="number"
      min="0"
      step="any"
      aria-label={`${label} of ${text}, in ms`}
      placeholder="no end"
      value={fault[name] === undefined ? '' : Number(fault[name].toFixed(1))}
      onChange={({ currentTarget: { valueAsNumber } }) => {
        const hasNoEnd = name === 'untilMs' && Number.isNaN(valueAsNumber);
        const ms = hasNoEnd ? undefined : Math.round(valueAsNumber * 1e3) / 1e3;
        const times = { atMs, untilMs, [name]: ms };
        const problem = problemOf(times);
        if (problem !== undefined) return session.store.set({ notices: [problem] });
        const spec = withFaultTimes(session.state, id, times);
        void session.change(spec, session.activityWith(spec), 'move');
      }}
    />
  );
  return (
    <li>
      <span class="try-fault" title={text}>
        {text}
      </span>
      {timeInput('atMs', 'Start')}
      {timeInput('untilMs', 'End')}
      <button
        type="button"
        aria-label={`Remove ${text}`}
        title="Remove this fault"
        onClick={() => void session.move({ do: 'remove', fault: id, atMs })}
      >
        ✕
      </button>
    </li>
  );
}
