import type { VNode } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { AttemptOutcome, BugDiff } from '../../../framework/pack/challenge.ts';
import { useValues } from '../app/hooks.ts';
import type { ChallengeActivity } from './activity.ts';
import { followingOf, hasPlayed, openChallenge, playSolution } from './lessons.ts';
import { MoveList } from './move-list.tsx';
import type { Session } from './session.ts';
import { button } from './card-button.tsx';

interface CardProps {
  readonly session: Session;
  readonly activity: ChallengeActivity;
}

const OUTCOMES: Readonly<Record<AttemptOutcome, string>> = {
  solved: '✓ Solved. The checker found the violation, and the correct code passes the same test.',
  open: 'Not yet: the run passed all checks.',
  'other-failure': 'The run fails, but not in the way that the challenge asks for.',
  'not-the-bug': 'Your moves also make the correct code fail, so they do not expose the bug.',
  'too-many-moves': 'You exposed the bug. Now do it with fewer moves.',
};

/**
 * Shows a challenge, in which the user must expose a known bug by injecting faults. The card has
 * the task, hints that the user can reveal, and the verdict once the attempt has played to its end.
 */
export function ChallengeCard({ session, activity }: CardProps): VNode {
  const { lesson, outcome, showsSolution = false } = activity;
  const { title, text, maxMoves, hints, diff } = lesson.challenge!;
  const { player } = session;
  const [revealed, setRevealed] = useState(0);
  const [showsBug, setShowsBug] = useState(false);
  useValues(player.store, () => [hasPlayed(player)]);
  const { length } = session.userMoves;
  const isJudged = length > 0 && outcome !== undefined && hasPlayed(player);
  const isSolved = isJudged && outcome === 'solved';
  const following = followingOf(session, activity);
  return (
    <>
      <div class="guide-head">
        <p class="fine-print">
          <b>Challenge</b>
          {maxMoves !== undefined && (
            <span>{`${length} of ${maxMoves} ${maxMoves === 1 ? 'move' : 'moves'} used`}</span>
          )}
        </p>
      </div>
      <div class="guide-text" tabIndex={0} role="group" aria-label="Text of the challenge">
        <div class="guide-situation">
          <h2>{title}</h2>
          <p>{text}</p>
          <MoveList session={session} title={showsSolution ? 'The solution' : 'Your moves'} />
        </div>
        <div class="guide-outcome">
          <div role="status" data-outcome={isJudged ? outcome : undefined}>
            {isJudged && <Verdict session={session} activity={activity} />}
          </div>
          <div aria-live="polite">
            {hints.slice(0, isSolved || showsSolution ? 0 : revealed).map((hint, i) => (
              <p key={hint} class="hint">
                <b>Hint {i + 1}.</b> {hint}
              </p>
            ))}
          </div>
          {showsBug && <Diff diff={diff} />}
        </div>
      </div>
      <p class="actions step-buttons">
        {isSolved && button(following.label, following.open, true)}
        {length > 0 &&
          !hasPlayed(player) &&
          button('Skip to the result', () => session.skipToResult())}
        {isJudged && !isSolved && button('Rewind to my last move', () => session.rewindToMove())}
        {!isSolved && revealed < hints.length && button('Hint', () => setRevealed(revealed + 1))}
        {!isSolved &&
          revealed >= hints.length &&
          button('Play the solution', () => playSolution(session, lesson))}
        <button type="button" aria-expanded={showsBug} onClick={() => setShowsBug(!showsBug)}>
          Show the bug
        </button>
        {length > 0 && button('Start over', () => openChallenge(session, lesson))}
      </p>
    </>
  );
}

/** Shows the outcome of an attempt. After a failed one, it lists what did and did not happen. */
function Verdict({ activity }: CardProps): VNode {
  const { lesson, outcome, reached = [], showsSolution, isBorrowed } = activity;
  const { milestones = [], debrief } = lesson.challenge!;
  if (outcome === 'solved') {
    return (
      <>
        {showsSolution !== true && <p class="outcome solved">{OUTCOMES.solved}</p>}
        {isBorrowed === true && (
          <p class="fine-print">
            Some of these moves come from a link or from the solution, so they earn no progress.
          </p>
        )}
        <p>{debrief}</p>
      </>
    );
  }
  const hasReachedAll = reached.length > 0 && reached.every(Boolean);
  return (
    <div class="outcome">
      <p>{OUTCOMES[outcome!]}</p>
      {outcome === 'open' && (
        <ul class="milestones">
          {reached.map((isReached, i) => (
            <li key={i}>
              <b class={isReached ? 'good' : 'bad'}>
                {isReached ? '✓ Happened:' : '✗ Did not happen:'}
              </b>{' '}
              {milestones[i]!.text}
            </li>
          ))}
        </ul>
      )}
      {outcome === 'open' && hasReachedAll && <p>Try these in another order, or at other times.</p>}
    </div>
  );
}

function Diff({ diff: { file, correct, buggy } }: { readonly diff: BugDiff }): VNode {
  const figure = useRef<HTMLElement>(null);
  useEffect(() => {
    // `scrollIntoView` would also scroll a page that embeds the playground.
    const text = figure.current!.closest('.guide-text')!;
    text.scrollTop = text.scrollHeight;
  }, []);
  return (
    <figure class="diff" ref={figure}>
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
