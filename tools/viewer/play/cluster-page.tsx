import type { VNode } from 'preact';
import { useEffect } from 'preact/hooks';
import { useStore, useValues } from '../app/hooks.ts';
import { isTyping } from '../app/keys.ts';
import { Diagram } from '../cluster/diagram.tsx';
import { NarrationBox, RunSummaryBox } from '../cluster/narration-box.tsx';
import { Panels } from '../cluster/panels/panels.tsx';
import type { Player } from '../cluster/player.ts';
import { Guide } from './guide.tsx';
import { TransportBar } from './transport-bar.tsx';
import { MoveButtons, useMenu, type PageProps } from './use-menu.tsx';

interface ClusterProps extends PageProps {
  /** Called for a click on a node or a message, instead of opening its menu. */
  readonly onPick?: () => void;
}

/**
 * The page of the cluster view: the animated diagram, the system's state, the current lesson and
 * the playback controls.
 */
export function ClusterPage({ player, session, onPick }: ClusterProps): VNode {
  const [open, popover] = useMenu({ player, session });
  useStore(player.store, 'revision');
  useEffect(() => listenToPlaybackKeys(player), [player]);
  const { servers, clients, cluster } = player.scene;
  const omitted = cluster.nodes.length - servers.length - clients.length;
  const { data, faults } = player.scene.model;
  const isFinished = (): boolean =>
    session === undefined ||
    (session.config.recorded !== undefined && session.state.activity.kind === 'free');
  useValues<object>(session?.store ?? player.store, () => [isFinished()]);
  const hasSummary = isFinished() && (data.about.result.verdict !== 'pass' || faults.length > 0);
  const summary = hasSummary && <RunSummaryBox player={player} />;
  return (
    <>
      <main class={session === undefined && !hasSummary ? 'cluster-page recorded' : 'cluster-page'}>
        {session !== undefined && <Guide session={session} summary={summary} />}
        {session === undefined && hasSummary && (
          <div class="guide">
            <div class="guide-text" tabIndex={0} role="group" aria-label="Summary">
              {summary}
            </div>
          </div>
        )}
        <div class="scene">
          <section class="diagram-pane" aria-label="Cluster">
            <Diagram player={player} onPick={onPick ?? open} />
            {omitted > 0 && <p class="fine-print">{omitted} more nodes are not drawn.</p>}
          </section>
          <Panels player={player} />
          <NarrationBox player={player} hasSummary={hasSummary} />
          <button
            type="button"
            class="link legend-button"
            onClick={({ currentTarget }) => open('Legend', currentTarget)}
          >
            Legend
          </button>
        </div>
      </main>
      <TransportBar player={player}>
        {session !== undefined && <MoveButtons session={session} open={open} />}
        <button type="button" onClick={({ currentTarget }) => open('Settings', currentTarget)}>
          Settings
        </button>
      </TransportBar>
      {popover}
    </>
  );
}

/** Binds Space and the arrow keys. Returns a function that removes the listener. */
function listenToPlaybackKeys(player: Player): () => void {
  const onKey = (event: KeyboardEvent): void => {
    const { key, target, ctrlKey, metaKey, altKey } = event;
    if (ctrlKey || metaKey || altKey || isTyping(event)) return;
    if (document.querySelector('dialog[open]') !== null) return;
    const isControl = target instanceof Element && target.matches('button, summary');
    if (key === 'ArrowRight' || key === 'ArrowLeft') player.step(key === 'ArrowRight' ? 1 : -1);
    else if (key === ' ' && !isControl) player.toggle();
    else return;
    event.preventDefault();
  };
  document.addEventListener('keydown', onKey);
  return () => document.removeEventListener('keydown', onKey);
}
