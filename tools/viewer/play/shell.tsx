import { render, type ComponentChildren, type VNode } from 'preact';
import { useStore } from '../app/hooks.ts';
import type { Player } from '../cluster/player.ts';

interface ShellProps {
  readonly player: Player;
  readonly bar: ComponentChildren;
  readonly cluster: ComponentChildren;
  readonly timeline: ComponentChildren;
}

/** Fills the page with a top bar and the view that the user has chosen. */
export function showShell(root: Element, props: ShellProps): void {
  root.replaceChildren();
  render(<Shell {...props} />, root);
}

function Shell({ player, bar, cluster, timeline }: ShellProps): VNode {
  const { view } = useStore(player.store, 'view');
  // The project's website embeds the playground in an iframe, where there is less room.
  const isEmbedded = window.parent !== window;
  return (
    <div class={`shell shows-${view}${isEmbedded ? ' embedded' : ''}`}>
      {bar}
      {view === 'cluster' ? cluster : timeline}
    </div>
  );
}
