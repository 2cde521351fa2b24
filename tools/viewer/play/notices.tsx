import type { VNode } from 'preact';
import { useStore } from '../app/hooks.ts';
import { Notice } from '../parts/notice.tsx';
import { clockText } from '../time/clock-text.ts';
import type { Session } from './session.ts';

/** Shows warnings about the user's last action, and a button that stops a slow simulation. */
export function Notices({ session }: { readonly session: Session }): VNode {
  const { notices, isBusy, isTryingSeeds, sameUntilUs } = useStore(
    session.store,
    'notices',
    'isBusy',
    'isTryingSeeds',
    'sameUntilUs',
  );
  const { view } = useStore(session.player.store, 'view');
  const dismiss = (text: string): void =>
    session.store.set({ notices: notices.filter((other) => other !== text) });
  return (
    <div class="notices" role="status">
      {view === 'timeline' && sameUntilUs !== undefined && (
        <Notice
          text={comparisonText(sameUntilUs)}
          dismiss={() => session.store.set({ sameUntilUs: undefined })}
        />
      )}
      {notices.map((text) => (
        <Notice key={text} text={session.player.named(text)} dismiss={() => dismiss(text)} />
      ))}
      {isTryingSeeds && <p class="busy">Trying other seeds…</p>}
      {isBusy && (
        <p class="busy">
          Simulating…
          <button type="button" onClick={() => session.stop()}>
            Stop
          </button>
        </p>
      )}
    </div>
  );
}

function comparisonText(untilUs: number): string {
  if (untilUs === Infinity) return 'The change had no effect on the run.';
  if (untilUs === 0) return 'The run differs from the previous one from its start.';
  return `The run is unchanged until ${clockText(untilUs)}.`;
}
