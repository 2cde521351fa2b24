/** Lists the stories that can be played against the user's code, with the outcome of each. */
import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { storyOutcome, type StoryOutcome } from '../../../framework/pack/story.ts';
import type { StoryInfo } from '../../../framework/report/live/protocol.ts';
import { clockText } from '../time/clock-text.ts';
import { FREE_PLAY } from './activity.ts';
import { begin } from './lessons.ts';
import type { Session } from './session.ts';

/** The seeds that are tried until one sets up the situation or fails. */
const SEEDS = ['1', '2', '3'];

const WORDS: Readonly<Record<StoryOutcome['kind'], readonly [text: string, tone: string]>> = {
  held: ['✓ Held', 'good'],
  failed: ['✗ Failed', 'bad'],
  'not set up': ['Could not be set up', 'dim'],
  'not written': ['Needs a part that is not written yet', 'dim'],
};

interface Attempt extends StoryOutcome {
  readonly seed: string;
}

/** Returns undefined if the code cannot run. */
async function attempt(session: Session, story: StoryInfo): Promise<Attempt | undefined> {
  let last: Attempt | undefined;
  for (const seed of SEEDS) {
    const result = await session.query({
      kind: 'verdict',
      spec: { scenario: story.scenario, seed },
    });
    last = result && { ...storyOutcome(story, result, session.state.system?.unwritten), seed };
    if (last?.kind !== 'not set up') break;
  }
  return last;
}

export function StoryList({ session }: { readonly session: Session }): VNode | null {
  // Each edit of the user's code replaces `system`, so the stories are tried again.
  const { system, isOutdated } = session.state;
  const stories = system?.stories ?? [];
  const [isAttacking, setAttacking] = useState(false);
  const [attempts, setAttempts] = useState<readonly Attempt[]>([]);
  useEffect(() => {
    let isCurrent = isAttacking;
    setAttempts([]);
    void (async () => {
      for (const story of stories) {
        const next = isCurrent ? await attempt(session, story) : undefined;
        if (next === undefined || !isCurrent) return;
        setAttempts((earlier) => [...earlier, next]);
      }
    })();
    return () => void (isCurrent = false);
  }, [system, isAttacking]);
  if (stories.length === 0) return null;
  const open = async ({ scenario }: StoryInfo, seed: string = SEEDS[0]!): Promise<void> => {
    if (!(await begin(session, { scenario, seed }, FREE_PLAY))) return;
    if (session.player.app.model.violation === undefined) session.player.seekTime(0);
    else session.skipToResult();
  };
  return (
    <div class="menu-list stories">
      <h3 class="eyebrow">Attack your code</h3>
      {!isAttacking && (
        <button type="button" class="link" onClick={() => setAttacking(true)}>
          Try all attacks
        </button>
      )}
      {stories.map((story, i) => {
        const { kind, seed } = (isOutdated ? undefined : attempts[i]) ?? {};
        const [text, tone] =
          kind === undefined ? [`${story.source}, part ${story.part}`, 'dim'] : WORDS[kind];
        return (
          <button key={story.scenario} type="button" onClick={() => void open(story, seed)}>
            <span>{story.title}</span>
            <small class={tone}>{text}</small>
          </button>
        );
      })}
    </div>
  );
}

/** Describes the story on screen: its steps, how far the run got, and the outcome. */
export function StoryCard(props: { readonly session: Session; readonly story: StoryInfo }): VNode {
  const { session, story } = props;
  const { result } = session.player.app.model.data.about;
  const { kind, reached } = storyOutcome(story, result, session.state.system?.unwritten);
  const [text, tone] = WORDS[kind];
  const failedAt = kind === 'failed' ? reached : undefined;
  return (
    <>
      <h2>{story.title}</h2>
      <p>{story.text}</p>
      <ol class="moves">
        {story.stages.map((stage, i) => (
          <li key={stage} class={i < reached || i === failedAt ? '' : 'dim'}>
            {stage} {i < reached && <StageLink session={session} stage={stage} />}
            {i === failedAt && <b class={tone}>(failed here)</b>}
            {i >= reached && i !== failedAt && '(not reached)'}
          </li>
        ))}
      </ol>
      <p class="story-outcome" hidden={session.state.isOutdated}>
        <b class={tone}>{text}</b>
        {kind === 'not set up' && ', which does not mean that your code is wrong.'}
      </p>
    </>
  );
}

/** A link that moves playback to the moment at which the run reached a stage of its story. */
function StageLink(props: { readonly session: Session; readonly stage: string }): VNode {
  const { player } = props.session;
  const span = player.app.model.data.about.spans.find(({ label }) => label === props.stage);
  if (span === undefined) return <>✓</>;
  const us = Math.round(span.toMs * 1000);
  const show = (): void => {
    player.pause();
    player.seekTime(us);
  };
  return (
    <button type="button" class="link stage-link" onClick={show}>
      ✓ {clockText(us)}
    </button>
  );
}
