import type { ComponentChildren, VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { byTopic } from '../../../framework/report/page/playground-config.ts';
import { useStore } from '../app/hooks.ts';
import { isTyping } from '../app/keys.ts';
import type { Player } from '../cluster/player.ts';
import { PlanDownload } from '../parts/plan-download.tsx';
import { LessonList } from './lesson-list.tsx';
import { openSystem } from './lessons.ts';
import { Popover } from './popover.tsx';
import { listenToPresenterKeys, present } from './presenter.ts';
import type { Router } from './router.ts';
import type { Session } from './session.ts';

/** The objects that exist only on pages that can run simulations in the browser. */
export interface LiveParts {
  readonly session: Session;
  readonly router: Router;
}

interface BarProps {
  readonly player: Player;
  readonly live: LiveParts | undefined;
  /** The page's notices. They take the bar's free space, where they cover no control. */
  readonly children: ComponentChildren;
}

/**
 * The page's top bar. It shows the current system and lesson, the switch between the cluster view
 * and the timeline, and the Undo and Share buttons.
 */
export function TopBar({ player, live, children }: BarProps): VNode {
  const { view } = useStore(player.store, 'view', 'revision');
  const { result, bug } = player.app.model.data.about;
  const local = live?.session.config.local;
  const isSite = live?.session.config.scripts !== undefined;
  return (
    <nav class="top-bar" aria-label="Playground">
      {isSite ? (
        <a class="brand" href="index.html" target="_top">
          Faultlab
        </a>
      ) : (
        <span class="brand">Faultlab</span>
      )}
      {view === 'cluster' && <h1 class="visually-hidden">Cluster view of {result.scenario}</h1>}
      {live === undefined ? (
        <span class="place">{result.experiment ?? result.scenario}</span>
      ) : (
        <Place session={live.session} />
      )}
      {bug !== undefined && (
        <span class="badge is-warn bug-badge" title="This run uses deliberately broken code.">
          Known bug {bug} is on
        </span>
      )}
      {local !== undefined && (
        <span class="badge code-badge" title={`This page runs your code: ${local.name}`}>
          {local.name}
        </span>
      )}
      {children}
      {live !== undefined && <UndoButton session={live.session} />}
      <div class="segments" role="group" aria-label="View">
        <button
          type="button"
          aria-pressed={view === 'cluster'}
          onClick={() => player.setView('cluster')}
        >
          Cluster
        </button>
        <button
          type="button"
          aria-pressed={view === 'timeline'}
          onClick={() => player.setView('timeline')}
        >
          Timeline
        </button>
      </div>
      {live !== undefined && local === undefined && <ShareButton {...live} />}
      {live !== undefined && <PresentButton session={live.session} />}
    </nav>
  );
}

/** A button that names the current system and lesson, and opens the list of systems and lessons. */
function Place({ session }: { readonly session: Session }): VNode {
  const { system, activity, spec } = useStore(session.store, 'system', 'activity', 'spec');
  const [anchor, setAnchor] = useState<Element | undefined>(undefined);
  const close = (): void => setAnchor(undefined);
  const { systems } = session.config;
  const titles = {
    free: spec.experiment?.name ?? spec.scenario,
    lesson: activity.kind === 'free' ? '' : activity.lesson.title,
    challenge: 'Challenge',
  };
  return (
    <>
      <button
        type="button"
        class="place"
        aria-haspopup="dialog"
        onClick={({ currentTarget }) => setAnchor(currentTarget)}
      >
        <span>
          <b>{system?.title}</b>
          {titles[activity.kind] !== system?.title && (
            <>
              {' '}
              <span class="dim">›</span> {titles[activity.kind]}
            </>
          )}
        </span>
        <svg viewBox="0 0 12 12" aria-hidden="true">
          <path d="M2 4h8l-4 5z" />
        </svg>
      </button>
      {anchor !== undefined && (
        <Popover label="Systems and lessons" anchor={anchor} close={close}>
          <div class="picker">
            <div class="systems">
              {byTopic(systems).map((group) => (
                <div key={group.topic} class="menu-list">
                  <h2 class="eyebrow">{group.topic}</h2>
                  {group.systems.map(({ name, title, summary }) => (
                    <button
                      key={name}
                      type="button"
                      title={summary}
                      aria-current={name === system?.name ? 'true' : undefined}
                      onClick={() => {
                        close();
                        void openSystem(session, name);
                      }}
                    >
                      {title}
                    </button>
                  ))}
                </div>
              ))}
            </div>
            <LessonList session={session} onChoose={close} />
          </div>
        </Popover>
      )}
    </>
  );
}

function UndoButton({ session }: { readonly session: Session }): VNode | null {
  useStore(session.store, 'undoStack', 'spec', 'activity');
  useEffect(() => {
    const onKey = (event: KeyboardEvent): void => {
      const isUndo = (event.ctrlKey || event.metaKey) && !event.shiftKey && event.key === 'z';
      const isSlider = event.target instanceof HTMLInputElement && event.target.type === 'range';
      if (!isUndo || (isTyping(event) && !isSlider)) return;
      event.preventDefault();
      void session.undo();
    };
    document.addEventListener('keydown', onKey);
    return () => document.removeEventListener('keydown', onKey);
  }, [session]);
  if (!session.canUndo) return null;
  return (
    <button type="button" title="Undo (Ctrl-Z)" onClick={() => void session.undo()}>
      Undo
    </button>
  );
}

function PresentButton({ session }: { readonly session: Session }): VNode | null {
  const { isPresenting, activity } = useStore(session.store, 'isPresenting', 'activity');
  useEffect(() => (isPresenting ? listenToPresenterKeys(session) : undefined), [isPresenting]);
  if (activity.kind === 'free' && !isPresenting) return null;
  return (
    <button
      type="button"
      class="present-button"
      title="Large type for a projector. The arrow keys move through a lesson."
      aria-pressed={isPresenting}
      onClick={() => present(session, !isPresenting)}
    >
      {isPresenting ? 'Exit' : 'Present'}
    </button>
  );
}

interface Shared {
  readonly anchor: Element;
  readonly url: string;
  readonly isCopied: boolean;
}

function ShareButton({ router, session }: LiveParts): VNode {
  const [shared, setShared] = useState<Shared | undefined>(undefined);
  const share = async (anchor: Element): Promise<void> => {
    const url = await router.link();
    try {
      await navigator.clipboard.writeText(url);
      setShared({ anchor, url, isCopied: true });
    } catch {
      setShared({ anchor, url, isCopied: false });
    }
  };
  return (
    <>
      <button type="button" onClick={({ currentTarget }) => void share(currentTarget)}>
        Share
      </button>
      {shared !== undefined && (
        <Popover label="Share" anchor={shared.anchor} close={() => setShared(undefined)}>
          <p>
            <b>{shared.isCopied ? 'Link copied.' : 'Copy this link.'}</b> It opens this run at this
            moment{isOnlyHere() && ', but only on this computer'}.
          </p>
          <input
            class="share-link"
            aria-label="Link"
            readOnly
            value={shared.url}
            onFocus={({ currentTarget }) => currentTarget.select()}
          />
          <PlanDownload data={session.player.app.model.data} />
        </Popover>
      )}
    </>
  );
}

function isOnlyHere(): boolean {
  return ['', 'localhost', '127.0.0.1', '[::1]'].includes(location.hostname);
}
