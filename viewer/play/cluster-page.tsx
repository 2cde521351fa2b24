import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { Move } from '../../harness/live/moves.ts';
import { useStore, useValues } from '../app/hooks.ts';
import { isTyping } from '../app/keys.ts';
import { Diagram, type Picked } from '../cluster/diagram.tsx';
import { Legend } from '../cluster/legend.tsx';
import { NarrationBox } from '../cluster/narration-box.tsx';
import { Panels } from '../cluster/panels/panels.tsx';
import type { Player } from '../cluster/player.ts';
import { ThemeButton } from '../parts/theme-button.tsx';
import { Guide } from './guide.tsx';
import { MessageMenu, moveTime, NodeMenu, PartitionMenu, RequestMenu } from './move-menus.tsx';
import { Popover } from './popover.tsx';
import type { Session } from './session.ts';
import { RunSettings } from './settings.tsx';
import { TransportBar } from './transport-bar.tsx';

interface PageProps {
  readonly player: Player;
  /** Undefined if the page shows a recording that cannot be changed. */
  readonly session: Session | undefined;
}

type Subject = Picked | 'Partition' | 'Send request' | 'Settings' | 'Legend';

interface OpenMenu {
  readonly subject: Subject;
  readonly anchor: Element;
  /** True if the run was playing when the menu opened. Playback then resumes if it is dismissed. */
  readonly wasPlaying: boolean;
}

type Open = (subject: Subject, anchor: Element) => void;

/**
 * The page of the cluster view: the animated diagram, the system's state, the current lesson and
 * the playback controls.
 */
export function ClusterPage({ player, session }: PageProps): VNode {
  const [menu, setMenu] = useState<OpenMenu | undefined>(undefined);
  useStore(player.store, 'revision');
  useEffect(() => listenToPlaybackKeys(player), [player]);
  const open: Open = (subject, anchor) => {
    setMenu({ subject, anchor, wasPlaying: player.state.isPlaying });
    player.pause();
  };
  const { servers, clients, cluster } = player.scene;
  const omitted = cluster.nodes.length - servers.length - clients.length;
  return (
    <>
      <main class={session === undefined ? 'cluster-page recorded' : 'cluster-page'}>
        {session !== undefined && <Guide session={session} />}
        <div class="scene">
          <section class="diagram-pane" aria-label="Cluster">
            <Diagram player={player} onPick={session && open} />
            {omitted > 0 && <p class="fine-print">{omitted} more nodes are not drawn.</p>}
          </section>
          <Panels player={player} />
          <NarrationBox player={player} />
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
      {menu !== undefined && (
        <Menu {...{ player, session, menu }} close={() => setMenu(undefined)} />
      )}
    </>
  );
}

function MoveButtons({ session, open }: { readonly session: Session; readonly open: Open }): VNode {
  const { player } = session;
  const isCut = (): boolean => player.scene.cutsAfter(player.record).length > 0;
  useValues(player.store, () => [isCut()]);
  const { requests } = player.scene.cluster;
  const request = (anchor: Element): void => {
    if (requests.length > 1) open('Send request', anchor);
    else void session.move({ do: 'request', intent: requests[0]!.intent, atMs: moveTime(player) });
  };
  return (
    <div class="move-buttons">
      {requests.length > 0 && (
        <button type="button" onClick={({ currentTarget }) => request(currentTarget)}>
          Send request
        </button>
      )}
      <button type="button" onClick={({ currentTarget }) => open('Partition', currentTarget)}>
        Partition
      </button>
      {isCut() && (
        <button
          type="button"
          onClick={() => void session.move({ do: 'heal', atMs: moveTime(player) })}
        >
          Heal
        </button>
      )}
    </div>
  );
}

interface MenuProps extends PageProps {
  readonly menu: OpenMenu;
  readonly close: () => void;
}

function Menu({ player, session, menu: { subject, anchor, wasPlaying }, close }: MenuProps): VNode {
  const apply = (move: Move): void => {
    close();
    void session?.move(move);
  };
  const dismiss = (): void => {
    close();
    if (wasPlaying) player.play();
  };
  const hasUnknownTimers = session?.config.local !== undefined;
  const content = (): VNode => {
    if (subject === 'Partition') return <PartitionMenu {...{ player, apply }} />;
    if (subject === 'Send request') return <RequestMenu {...{ player, apply }} />;
    if (subject === 'Legend') return <Legend />;
    if (subject === 'Settings') return <Settings {...{ player, session }} />;
    if ('node' in subject) return <NodeMenu {...{ player, apply, hasUnknownTimers, ...subject }} />;
    return <MessageMenu {...{ player, apply, ...subject }} />;
  };
  return (
    <Popover
      label={typeof subject === 'string' ? subject : 'Moves'}
      anchor={anchor}
      close={dismiss}
    >
      {content()}
    </Popover>
  );
}

function Settings({ session }: PageProps): VNode {
  return (
    <>
      {session !== undefined && <RunSettings session={session} />}
      <div class="actions">
        Theme
        <ThemeButton />
      </div>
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
