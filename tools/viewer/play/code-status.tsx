import type { VNode } from 'preact';
import { useStore } from '../app/hooks.ts';
import { clockText } from '../time/clock-text.ts';
import type { EditEffect } from './session-state.ts';
import type { Session } from './session.ts';

/** Shows an error in the user's code, or else the effect of their last edit. */
export function CodeStatus({ session }: { readonly session: Session }): VNode | null {
  const { codeError, edit, isOutdated, isBusy } = useStore(
    session.store,
    'codeError',
    'edit',
    'isOutdated',
    'isBusy',
  );
  const dismiss = (
    <button
      type="button"
      aria-label="Dismiss"
      onClick={() => session.store.set({ codeError: undefined, edit: undefined })}
    >
      ✕
    </button>
  );
  if (codeError !== undefined) {
    return (
      <div class="code-status is-error" role="alert">
        <div>
          <b>Your code could not run.</b> The page still shows the last run.
          <pre tabIndex={0}>{codeError}</pre>
        </div>
        {dismiss}
      </div>
    );
  }
  if (isOutdated && !isBusy) {
    return (
      <div class="code-status is-error" role="status">
        <div>
          <b>Your last save has not run.</b> The page shows a run of your earlier code.
        </div>
      </div>
    );
  }
  if (edit === undefined) return null;
  const { sameUntilUs, failureAfter } = edit;
  const showDivergence = (): void => {
    session.player.pause();
    session.player.seekTime(sameUntilUs);
  };
  return (
    <div class={`code-status ${failureAfter === undefined ? 'is-pass' : 'is-error'}`} role="status">
      <div>
        <b>{session.player.named(verdictText(edit))}</b>{' '}
        {sameUntilUs === Infinity ? (
          'Your edit did not change any event of this run.'
        ) : (
          <>
            After your edit, the run diverges at{' '}
            <button type="button" class="link" onClick={showDivergence}>
              {clockText(sameUntilUs)}
            </button>
          </>
        )}
      </div>
      {dismiss}
    </div>
  );
}

function verdictText({ failureBefore, failureAfter }: EditEffect): string {
  if (failureAfter === undefined)
    return failureBefore === undefined ? 'The run still passes.' : 'The violation is gone.';
  if (failureAfter === failureBefore) return `The run still fails: ${failureAfter}.`;
  return `The run now fails${failureBefore === undefined ? '' : ' differently'}: ${failureAfter}.`;
}
