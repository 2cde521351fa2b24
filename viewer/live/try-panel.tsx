import type { VNode } from 'preact';
import type { FaultAction } from '../../sim/index.ts';
import { useStore } from '../app/hooks.ts';
import type { Session } from '../play/session.ts';
import { RunSettings } from '../play/settings.tsx';
import { changedMessages, editable, withFault, withoutFault, withoutMessage } from './edits.ts';
import { faultText } from '../model/fault-text.ts';

interface Props {
  readonly session: Session;
}

/** The timeline's tab for changing the run: its settings, its faults and its changed messages. */
export function TryPanel({ session }: Props): VNode {
  const { spec } = useStore(session.store, 'spec');
  return (
    <div class="column scroll details try" tabIndex={0}>
      <RunSettings session={session} />
      <h2>Faults</h2>
      <Faults session={session} />
      {changedMessages(spec).length > 0 && <Messages session={session} />}
    </div>
  );
}

function Faults({ session }: Props): VNode {
  const { faults } = useStore(session.store, 'faults');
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
        {faults
          .toSorted((a, b) => a.atMs - b.atMs)
          .map((fault) => (
            <FaultRow key={fault.id} session={session} fault={fault} />
          ))}
      </ul>
    </>
  );
}

/** A fault with inputs for its times, so that it can be moved without a pointer. */
function FaultRow({ session, fault }: Props & { readonly fault: FaultAction }): VNode {
  // A planned fault that matched no node never started, so it may be missing from the trace.
  const traced = session.player.app.model.faults.find(({ id }) => id === fault.id);
  const text =
    traced === undefined ? `${fault.kind} (no effect)` : session.player.named(faultText(traced));
  const { spec, id } = editable(session.state.spec, session.state.faults, fault.id);
  const timeInput = (name: 'atMs' | 'untilMs', label: string): VNode => (
    <input
      type="number"
      min="0"
      step="any"
      aria-label={`${label} of ${text}, in seconds`}
      value={(fault[name] ?? 0) / 1000}
      onChange={({ currentTarget: { valueAsNumber } }) => {
        if (!(valueAsNumber >= 0)) return;
        const change = { id, [name]: Math.round(valueAsNumber * 1e6) / 1e3 };
        void session.change(withFault(spec, { ...fault, ...change }));
      }}
    />
  );
  return (
    <li>
      <span class="try-fault" title={text}>
        {text}
      </span>
      {timeInput('atMs', 'Start')}
      {fault.untilMs === undefined ? <span class="dim">no end</span> : timeInput('untilMs', 'End')}
      <button
        type="button"
        aria-label={`Remove ${text}`}
        title="Remove this fault"
        onClick={() => void session.change(withoutFault(spec, id))}
      >
        ✕
      </button>
    </li>
  );
}

const FATES = { drop: 'dropped', duplicate: 'duplicated' } as const;

function Messages({ session }: Props): VNode {
  const { spec } = session.state;
  return (
    <>
      <h2>Changed messages</h2>
      <ul class="try-faults">
        {changedMessages(spec).map((message) => {
          const { link, type, n, fate } = message;
          const change = typeof fate === 'string' ? FATES[fate] : 'delayed';
          const text = session.player.named(`${type} #${n} ${link.replace('>', ' → ')}: ${change}`);
          return (
            <li key={text}>
              <span class="try-fault">{text}</span>
              <button
                type="button"
                aria-label={`Restore ${text}`}
                title="Restore this message"
                onClick={() => void session.change(withoutMessage(spec, message))}
              >
                ✕
              </button>
            </li>
          );
        })}
      </ul>
    </>
  );
}
