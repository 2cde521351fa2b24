import type { RefObject, VNode } from 'preact';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { PanelKind } from '../../../../framework/pack/panels.ts';
import type { ClusterPanel } from '../../../../framework/report/cluster/cluster-data.ts';
import { useStore, useValues } from '../../app/hooks.ts';
import { useSize } from '../drawing.ts';
import type { Player } from '../player.ts';
import { GraphPanel, TreePanel } from './graph.tsx';
import { IntervalsPanel } from './intervals.tsx';
import { Empty, QuorumPanel, ShardsPanel, TablePanel } from './lists.tsx';
import { LogPanel } from './log-grid.tsx';
import type { PanelProps } from './panel-props.ts';

export const PANEL_COMPONENTS: Readonly<Record<PanelKind, (props: PanelProps<never>) => VNode>> = {
  log: LogPanel,
  quorum: QuorumPanel,
  intervals: IntervalsPanel,
  table: TablePanel,
  tree: TreePanel,
  shards: ShardsPanel,
  graph: GraphPanel,
};

/** The panels are laid out for this font size, in px, and then magnified. */
const LAYOUT_FONT_PX = 15;
/** The panels are not magnified so much that they are laid out in less than this width, in px. */
const MIN_LAYOUT_WIDTH = 330;
/** The factor by which the magnification is reduced until the panels fit. */
const ZOOM_STEP = 0.93;

/**
 * Draws the system's views of its state, such as logs and tables, at the current playback time.
 * They are magnified to fill their frame.
 */
export function Panels({ player }: { readonly player: Player }): VNode {
  const { panelTitles, emphasis } = useStore(
    player.store,
    'revision',
    'panelTitles',
    'emphasis',
    'names',
  );
  const { cluster } = player.scene;
  const panels = cluster.panels.filter(
    ({ title, isForLessons }) => panelTitles?.includes(title) ?? isForLessons !== true,
  );
  useValues(player.store, () => [player.record]);
  const frame = useRef<HTMLDivElement>(null);
  const { zoom, width, isCompact } = useFittingZoom(frame, player.state.revision);
  useLayoutEffect(() => {
    // Scroll only the list of panels. If the viewer is embedded in an iframe, `scrollIntoView`
    // would also scroll the outer page.
    const list = frame.current!;
    const bottom = list.querySelector('.has-highlight')?.getBoundingClientRect().bottom ?? 0;
    list.scrollTop += Math.max(0, bottom - list.getBoundingClientRect().bottom);
  }, [emphasis, zoom]);
  return (
    <div class="panels" ref={frame} tabIndex={0} role="group" aria-label="State of the system">
      <div
        class={isCompact ? 'panel-list is-compact' : 'panel-list'}
        style={{ zoom, width: `${width}px` }}
      >
        {width > 0 &&
          panels.map((panel) => (
            <Panel key={panel.title} {...{ player, panel, width, isCompact }} />
          ))}
        {cluster.isSampled && (
          <p class="fine-print">This run is long, so the panels skip some changes.</p>
        )}
      </div>
    </div>
  );
}

/**
 * Returns the largest magnification at which the content of `frame` is complete and needs no
 * scrolling, and the width in which to lay it out. Text is never smaller than the page's. If the
 * content does not fit even then, `isCompact` is true. While one run plays, the magnification only
 * decreases, so that the panels do not pulse.
 * @param revision a number that changes when another run is shown
 */
function useFittingZoom(
  frame: RefObject<HTMLElement | null>,
  revision: number,
): { zoom: number; width: number; isCompact: boolean } {
  const size = useSize(frame);
  const key = `${revision} ${size.width} ${size.height}`;
  const [reduced, setReduced] = useState({ key, steps: 0, isCompact: false });
  const { steps, isCompact } = reduced.key === key ? reduced : { steps: 0, isCompact: false };
  // Leave room for highlight outlines and a scroll bar.
  const room = Math.max(0, size.width - 1.2 * size.fontPx);
  const least = size.fontPx / LAYOUT_FONT_PX;
  const zoom = Math.max(least, Math.min(1.4 * least, room / MIN_LAYOUT_WIDTH) * ZOOM_STEP ** steps);
  useLayoutEffect(() => {
    const element = frame.current!;
    const isTooHigh = element.scrollHeight > element.clientHeight + 1;
    const isTooWide =
      element.scrollWidth > element.clientWidth + 1 ||
      element.querySelector('[data-abridged=true]') !== null;
    if (zoom > least && (isTooHigh || isTooWide)) setReduced({ key, steps: steps + 1, isCompact });
    else if (isTooHigh && !isCompact) setReduced({ key, steps, isCompact: true });
  });
  return { zoom, width: Math.floor(room / zoom), isCompact };
}

interface Props {
  readonly player: Player;
  readonly panel: ClusterPanel;
  readonly width: number;
  readonly isCompact: boolean;
}

function Panel({ player, panel, width, isCompact }: Props): VNode {
  const { kind, title, caption, contents } = panel;
  // Only a panel of time intervals depends on the clock. Give the others a constant time, so that
  // they are not redrawn between events.
  const timeMs = (): number => (kind === 'intervals' ? player.cursorUs / 1000 : 0);
  useValues(player.store, () => [timeMs()]);
  const { scene, record, state } = player;
  const { emphasis, names } = state;
  const content = scene.valueAfter<never>(contents, record);
  const highlights = (emphasis?.highlights ?? [])
    .filter((highlight) => 'panel' in highlight)
    .filter((highlight) => highlight.panel === title);
  const down = scene.servers
    .map(({ id }) => id)
    .filter((id) => scene.statusAfter(id, record) === 'down');
  const nowMs = timeMs();
  const named = (text: string): string => player.named(text);
  const drawn = useMemo(() => {
    if (content === undefined) return <Empty />;
    const Component = PANEL_COMPONENTS[kind];
    const isDown = (id: string): boolean => down.includes(id);
    return (
      <Component {...{ highlights, width, isCompact, nowMs, named, isDown }} content={content} />
    );
  }, [content, emphasis, names, width, isCompact, nowMs, down.join()]);
  return (
    <section class={`system-panel kind-${kind}${highlights.length > 0 ? ' has-highlight' : ''}`}>
      <h2>{named(title)}</h2>
      <div class="panel-body">{drawn}</div>
      {highlights.map(
        ({ note }) =>
          note !== undefined && (
            <p key={note} class="panel-note">
              {note}
            </p>
          ),
      )}
      {caption !== undefined && <p class="fine-print panel-caption">{named(caption)}</p>}
    </section>
  );
}
