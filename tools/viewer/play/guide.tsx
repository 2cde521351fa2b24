import type { ComponentChildren, VNode } from 'preact';
import { useStore } from '../app/hooks.ts';
import { ChallengeCard } from './challenge-card.tsx';
import { LessonCard } from './lesson-card.tsx';
import { LessonList } from './lesson-list.tsx';
import { MoveList } from './move-list.tsx';
import type { Session } from './session.ts';
import { StoryCard, StoryList } from './story-list.tsx';

interface GuideProps {
  readonly session: Session;
  /** The failure and the faults of a finished run, which come before the introduction. */
  readonly summary?: ComponentChildren;
}

/**
 * The text next to the diagram: the current lesson step or challenge, or else an introduction to
 * the system.
 */
export function Guide({ session, summary }: GuideProps): VNode {
  const { activity } = useStore(session.store, 'activity', 'spec', 'system', 'isOutdated');
  return (
    <section class={`guide guide-${activity.kind}`} aria-label="Guide">
      {activity.kind === 'lesson' && <LessonCard session={session} activity={activity} />}
      {activity.kind === 'challenge' && (
        <ChallengeCard key={activity.lesson.name} session={session} activity={activity} />
      )}
      {activity.kind === 'free' && <Introduction session={session} summary={summary} />}
    </section>
  );
}

function Introduction({ session, summary }: GuideProps): VNode {
  const { spec, system, notes, isOutdated } = session.state;
  const { local } = session.config;
  const bug = system?.bugs.find(({ id }) => id === spec.bug);
  const entry = session.config.systems.find(({ name }) => name === system?.name);
  const story = system?.stories.find(({ scenario }) => scenario === spec.scenario);
  return (
    <div class="guide-text" tabIndex={0} role="group" aria-label="Introduction">
      {summary}
      <div class="guide-situation">
        {story === undefined ? (
          <>
            <h2>
              {bug === undefined ? (system?.title ?? spec.scenario) : `Bug ${bug.id}: ${bug.title}`}
            </h2>
            <p>{bug?.lesson ?? entry?.summary}</p>
            <p class="dim">
              {local === undefined ? 'The real implementation' : 'Your code'} is running
              {spec.bug !== undefined && ` with the known bug ${spec.bug}`}. Click a node to crash
              it, or a message to drop it.
              {local !== undefined && ' When you save a file, the run repeats with the same moves.'}
            </p>
          </>
        ) : (
          <StoryCard session={session} story={story} />
        )}
        <MoveList session={session} />
        {local !== undefined && story === undefined && !isOutdated && <Outcome session={session} />}
        {session.player.app.model.data.about.result.unchecked?.map((check) => (
          <p key={check} class="fine-print">
            Not checked: {check}.
          </p>
        ))}
      </div>
      <LessonList session={session} />
      <StoryList session={session} />
      {notes.map((note) => (
        <p key={note} class="fine-print code-note">
          {note.charAt(0).toUpperCase() + note.slice(1)}
        </p>
      ))}
    </div>
  );
}

/** Says how the run of a user's code ends, which playback would reveal only at its end. */
function Outcome({ session }: { readonly session: Session }): VNode {
  const { verdict } = session.player.app.model.data.about.result;
  if (verdict === 'pass') return <p class="run-outcome good">✓ This run passes.</p>;
  const hasFailed = verdict === 'violation' || verdict === 'crash';
  return (
    <p class="run-outcome">
      {hasFailed ? <b class="bad">✗ This run fails.</b> : `Verdict: ${verdict}.`}{' '}
      <button type="button" class="link" onClick={() => session.skipToResult()}>
        Show why
      </button>
    </p>
  );
}
