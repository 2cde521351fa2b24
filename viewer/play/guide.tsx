import type { VNode } from 'preact';
import { useStore } from '../app/hooks.ts';
import { ChallengeCard } from './challenge-card.tsx';
import { LessonCard } from './lesson-card.tsx';
import { LessonList } from './lesson-list.tsx';
import { MoveList } from './move-list.tsx';
import type { Session } from './session.ts';

/**
 * The text next to the diagram: the current lesson step or challenge, or else tips for exploring.
 */
export function Guide({ session }: { readonly session: Session }): VNode {
  const { activity, spec, system } = useStore(session.store, 'activity', 'spec', 'system');
  const bug = system?.bugs.find(({ id }) => id === spec.specimen);
  return (
    <section class={`pane guide guide-${activity.kind}`} aria-label="Guide" tabIndex={0}>
      {activity.kind === 'lesson' && <LessonCard session={session} activity={activity} />}
      {activity.kind === 'challenge' && (
        <ChallengeCard key={activity.lesson.name} session={session} activity={activity} />
      )}
      {activity.kind === 'free' && (
        <>
          <p class="eyebrow">Free play</p>
          <h2>{bug === undefined ? 'Try to break it' : `Bug ${bug.id}: ${bug.title}`}</h2>
          <p>
            {bug?.lesson ??
              'Click a node to crash it, or a message to drop it. The real implementation ' +
                'continues from that moment, and a checker verifies the result.'}
          </p>
          <MoveList session={session} />
          <LessonList session={session} />
        </>
      )}
    </section>
  );
}
