import type { VNode } from 'preact';
import { useEffect, useMemo, useRef } from 'preact/hooks';
import type { PanelKind } from '../../../harness/define/panels.ts';
import type { ClusterPanel } from '../../../report/cluster/cluster-data.ts';
import { useStore } from '../../app/hooks.ts';
import { useSize } from '../drawing.ts';
import type { Player } from '../player.ts';
import { GraphPanel, TreePanel } from './graph.tsx';
import { IntervalsPanel } from './intervals.tsx';
import { Empty, QuorumPanel, ShardsPanel, TablePanel } from './lists.tsx';
import { LogPanel } from './log-grid.tsx';
import type { PanelProps } from './panel-props.ts';

const COMPONENTS: Readonly<Record<PanelKind, (props: PanelProps<never>) => VNode>> = {
  log: LogPanel,
  quorum: QuorumPanel,
  intervals: IntervalsPanel,
  table: TablePanel,
  tree: TreePanel,
  shards: ShardsPanel,
  graph: GraphPanel,
};

/** Draws the system's views of its state, such as logs and tables, at the current playback time. */
export function Panels({ player }: { readonly player: Player }): VNode {
  useStore(player.store, 'revision');
  const { panels, isSampled } = player.scene.cluster;
  return (
    <div class="panels" tabIndex={0} role="group" aria-label="State of the system">
      {panels.map((panel) => (
        <Panel key={panel.title} player={player} panel={panel} />
      ))}
      {isSampled && <p class="fine-print">This run is long, so the panels skip some changes.</p>}
    </div>
  );
}

function Panel({
  player,
  panel,
}: {
  readonly player: Player;
  readonly panel: ClusterPanel;
}): VNode {
  const { emphasis, names } = useStore(player.store, 'position', 'emphasis', 'names');
  const body = useRef<HTMLDivElement>(null);
  const { width } = useSize(body);
  const { scene, record } = player;
  const { kind, title, caption, contents } = panel;
  const content = scene.valueAfter<never>(contents, record);
  const highlights = (emphasis?.highlights ?? [])
    .filter((highlight) => 'panel' in highlight)
    .filter((highlight) => highlight.panel === title);
  const down = scene.servers
    .map(({ id }) => id)
    .filter((id) => scene.statusAfter(id, record) === 'down');
  useEffect(() => {
    // Scroll only the list of state panels. If the viewer is embedded in an iframe,
    // `scrollIntoView` would also scroll the outer page.
    const section = body.current!.parentElement!;
    const list = section.parentElement!;
    const hidden = section.getBoundingClientRect().bottom - list.getBoundingClientRect().bottom;
    if (highlights.length > 0 && hidden > 0) list.scrollTop += hidden + 8;
  }, [emphasis, width]);
  // Only a panel of time intervals depends on the clock. Give the others a constant time, so that
  // they are not redrawn between events.
  const nowMs = kind === 'intervals' ? player.cursorUs / 1000 : 0;
  const drawn = useMemo(() => {
    if (content === undefined || width === 0) return <Empty />;
    const Component = COMPONENTS[kind];
    const named = (text: string): string => player.named(text);
    const isDown = (id: string): boolean => down.includes(id);
    return <Component {...{ highlights, width, nowMs, named, isDown }} content={content} />;
  }, [content, emphasis, names, width, nowMs, down.join()]);
  return (
    <section class={`system-panel kind-${kind}`}>
      <h2 class="eyebrow">{title}</h2>
      <div ref={body}>{drawn}</div>
      {highlights.map(
        ({ note }) =>
          note !== undefined && (
            <p key={note} class="panel-note">
              {note}
            </p>
          ),
      )}
      {caption !== undefined && <p class="fine-print">{caption}</p>}
    </section>
  );
}
