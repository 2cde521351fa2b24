import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { AttemptOutcome, BugDiff } from '../../harness/live/challenge.ts';
import type { ChallengeActivity } from './activity.ts';
import { openChallenge } from './lessons.ts';
import { MoveList, moveText } from './move-list.tsx';
import type { Session } from './session.ts';

interface CardProps {
  readonly session: Session;
  readonly activity: ChallengeActivity;
}

const OUTCOMES: Readonly<Record<AttemptOutcome, string>> = {
  solved: '✓ Solved. The checker found the violation, and the correct code passes the same test.',
  open: 'Not yet: the run still passes all checks.',
  'other-failure': 'The run fails, but not in the way that the challenge asks for.',
  'not-the-bug': 'Your actions also make the correct code fail, so they do not expose the bug.',
  'too-many-moves': 'You exposed the bug. Now do it with fewer moves.',
};

/**
 * Shows a challenge, in which the user must expose a known bug by injecting faults. The card has
 * the task, the verdict on the current attempt, and hints that the user can reveal.
 */
export function ChallengeCard({ session, activity: { lesson, outcome } }: CardProps): VNode {
  const { title, text, maxMoves, hints, diff, solution, debrief } = lesson.challenge!;
  // The number of hints that the user has revealed. The solution counts as the last hint.
  const [revealed, setRevealed] = useState(0);
  const [showsBug, setShowsBug] = useState(false);
  const { length } = session.userMoves;
  const isSolved = outcome === 'solved';
  return (
    <>
      <div class="pane-head">
        <p class="eyebrow">Challenge</p>
        <p class="fine-print">
          {maxMoves !== undefined &&
            `${length} of ${maxMoves} ${maxMoves === 1 ? 'move' : 'moves'} used`}
        </p>
      </div>
      <h2>{title}</h2>
      <p>{text}</p>
      <MoveList session={session} />
      <div role="status" data-outcome={outcome}>
        {outcome !== undefined && length > 0 && (
          <p class={isSolved ? 'outcome solved' : 'outcome'}>{OUTCOMES[outcome]}</p>
        )}
        {isSolved && <p>{debrief}</p>}
      </div>
      <div aria-live="polite">
        {hints.slice(0, isSolved ? 0 : revealed).map((hint, i) => (
          <p key={hint} class="hint">
            <b>Hint {i + 1}.</b> {hint}
          </p>
        ))}
        {revealed > hints.length && !isSolved && (
          <p class="hint">
            <b>Solution.</b> {solution.map((move) => moveText(session, move)).join('. ')}.
          </p>
        )}
      </div>
      <p class="actions step-buttons">
        {revealed <= hints.length && !isSolved && (
          <button type="button" onClick={() => setRevealed(revealed + 1)}>
            {revealed < hints.length ? 'Hint' : 'Show the solution'}
          </button>
        )}
        <button type="button" aria-expanded={showsBug} onClick={() => setShowsBug(!showsBug)}>
          Show the bug
        </button>
        {length > 0 && (
          <button type="button" onClick={() => void openChallenge(session, lesson)}>
            Start over
          </button>
        )}
      </p>
      {showsBug && <Diff diff={diff} />}
    </>
  );
}

function Diff({ diff: { file, correct, buggy } }: { readonly diff: BugDiff }): VNode {
  return (
    <figure class="diff">
      <figcaption class="fine-print">
        The correct code in <code>{file}</code>
      </figcaption>
      <pre class="correct">{correct}</pre>
      <p class="fine-print">
        {buggy === ''
          ? 'The buggy version omits the code above.'
          : 'The buggy version has this code instead'}
      </p>
      {buggy !== '' && <pre class="buggy">{buggy}</pre>}
    </figure>
  );
}
