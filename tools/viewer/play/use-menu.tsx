/** Opens the popovers of a page: the menus of moves, the settings and the legend. */
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { Move } from '../../../framework/pack/moves.ts';
import { useValues } from '../app/hooks.ts';
import type { Picked } from '../cluster/diagram.tsx';
import { Legend } from '../cluster/legend.tsx';
import type { Player } from '../cluster/player.ts';
import { ThemeButton } from '../parts/theme-button.tsx';
import { MessageMenu, moveTime, NodeMenu, PartitionMenu, RequestMenu } from './move-menus.tsx';
import { Popover } from './popover.tsx';
import type { Session } from './session.ts';
import { RunSettings } from './settings.tsx';

export interface PageProps {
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

/** Returns the function that opens a popover, and the popover to render if one is open. */
export function useMenu({ player, session }: PageProps): [Open, VNode | undefined] {
  const [menu, setMenu] = useState<OpenMenu | undefined>(undefined);
  const open: Open = (subject, anchor) => {
    setMenu({ subject, anchor, wasPlaying: player.state.isPlaying });
    player.pause();
  };
  const popover = menu && <Menu {...{ player, session, menu }} close={() => setMenu(undefined)} />;
  return [open, popover];
}

/** The buttons for the moves that concern no single node or message. */
export function MoveButtons({
  session,
  open,
}: {
  readonly session: Session;
  readonly open: Open;
}): VNode {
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
