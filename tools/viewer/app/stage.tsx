import type { VNode } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { heightOf, type Frame, type PlacedRow } from '../canvas/frame.ts';
import { em, scaleOf } from '../canvas/scale.ts';
import { scrollsOuterPage, type Place } from '../canvas/surface.ts';
import { AXIS_PX } from '../canvas/time-axis.ts';
import type { App } from './app.ts';
import { useValues } from './hooks.ts';
import { Overview } from './overview.ts';
import { Timeline, type Drawing } from './timeline.ts';

/** Row names up to this many px outside the visible area are rendered too, for smooth scrolling. */
const SPARE_PX = 200;

/**
 * The components and callbacks that configure a {@link Stage}, the main area of a timeline page.
 * That area is a diagram with named rows and a horizontal time axis.
 */
export interface StageParts<A, R, F extends Frame, H> {
  readonly labels: {
    readonly stage: string;
    /** The caption in the top left corner, next to the overview of the whole run or history. */
    readonly corner: string;
    readonly strip: string;
    readonly picture: string;
  };
  readonly drawing: Drawing<A, F, H>;
  readonly RowName: (props: { readonly app: A; readonly row: R }) => VNode;
  readonly classOf: (row: R) => string;
  /**
   * Returns the lines of the tooltip for `hit`, the item under the pointer. The first line is bold.
   * An empty list shows no tooltip.
   */
  readonly linesOf: (app: A, hit: H) => readonly string[];
  /**
   * Extra rows below the diagram. Each has a name, and a plot that shares the diagram's time axis.
   */
  readonly Below?: (props: { readonly app: A }) => VNode | null;
  /** Content that floats above the diagram. */
  readonly Overlay?: (props: { readonly app: A }) => VNode | null;
}

interface StageProps<A, R, F extends Frame, H> {
  readonly app: A;
  readonly parts: StageParts<A, R, F, H>;
}

/** The main area of a timeline page: an overview strip, the row names and the diagram. */
export function Stage<A extends App<R>, R extends PlacedRow, F extends Frame, H>({
  app,
  parts,
}: StageProps<A, R, F, H>): VNode {
  const { labels, drawing, linesOf, Below, Overlay } = parts;
  const picture = useRef<HTMLCanvasElement>(null);
  const strip = useRef<HTMLCanvasElement>(null);
  const [hover, setHover] = useState<(Place & { readonly hit: H }) | undefined>(undefined);
  useValues(app.store, () => [app.rows, app.state.scroll, app.state.viewHeight]);
  useEffect(() => {
    const timeline = new Timeline(picture.current!, app, drawing, (hit, { x, y }) =>
      setHover(hit === undefined ? undefined : { hit, x, y }),
    );
    const overview = new Overview(strip.current!, app);
    return () => {
      timeline.close();
      overview.close();
    };
  }, []);
  const { scroll, viewHeight } = app.state;
  const total = heightOf(app.rows);
  const shown = Math.min(1, viewHeight / Math.max(1, total));
  return (
    <section class="stage" aria-label={labels.stage}>
      <div class="corner dim">{labels.corner}</div>
      <canvas class="overview" ref={strip} role="img" aria-label={labels.strip} />
      <Gutter app={app} parts={parts} />
      <AxisNote app={app} />
      <div class="canvas-box">
        <canvas class="diagram" ref={picture} tabIndex={0} role="img" aria-label={labels.picture} />
        {shown < 1 && (
          <div
            class="scroll-thumb"
            style={{
              top: `calc(${em(AXIS_PX)} + (100% - ${em(AXIS_PX)}) * ${scroll / total})`,
              height: `calc((100% - ${em(AXIS_PX)}) * ${shown})`,
            }}
          />
        )}
        {hover !== undefined && (
          <Tooltip
            at={hover}
            box={picture.current!}
            lines={linesOf(app, hover.hit).map((line) => app.named(line))}
          />
        )}
        {Overlay !== undefined && <Overlay app={app} />}
      </div>
      {Below !== undefined && <Below app={app} />}
    </section>
  );
}

/** Says that the axis is not to scale, if it shortens any of the visible time. */
function AxisNote({ app }: { readonly app: App }): VNode {
  const isShortened = (): boolean => {
    const { window } = app.state;
    return (window.short?.during(window).length ?? 0) > 0;
  };
  useValues(app.store, () => [isShortened()]);
  return <div class="axis-note dim">{isShortened() && 'idle time shortened'}</div>;
}

interface TooltipProps {
  readonly at: Place;
  readonly box: HTMLElement;
  readonly lines: readonly string[];
}

/** A tooltip next to the pointer. It opens in the direction that has more room. */
function Tooltip({ at, box, lines: [head, ...lines] }: TooltipProps): VNode | null {
  if (head === undefined) return null;
  const [x, y] = [at.x * scaleOf(box), at.y * scaleOf(box)];
  const { clientWidth: width, clientHeight: height } = box;
  const side = x > width / 2 ? { right: `${width - x + 14}px` } : { left: `${x + 14}px` };
  const isBelow = y <= height * 0.65;
  const edge = isBelow ? { top: `${y + 16}px` } : { bottom: `${height - y + 10}px` };
  return (
    <div class="tooltip" style={{ ...side, ...edge }}>
      <b>{head}</b>
      {lines.map((line, i) => (
        <div key={i}>{line}</div>
      ))}
    </div>
  );
}

/**
 * The column of row names. Only visible rows are rendered, because a history can have as many
 * clients, and therefore rows, as operations.
 */
function Gutter<A extends App<R>, R extends PlacedRow, F extends Frame, H>({
  app,
  parts: { RowName, classOf },
}: StageProps<A, R, F, H>): VNode {
  const { scroll, viewHeight } = app.state;
  const end = scroll + viewHeight + SPARE_PX;
  const seen = app.rows.filter(({ y, height }) => y + height > scroll - SPARE_PX && y < end);
  return (
    <div
      class="gutter"
      onWheel={(event) => {
        if (scrollsOuterPage(event)) return;
        event.preventDefault();
        app.scrollBy(event.deltaY);
      }}
    >
      <div class="gutter-rows" style={{ transform: `translateY(${em(-scroll)})` }}>
        {seen.map((row) => (
          <div
            key={row.key}
            class={`gutter-row ${classOf(row)}`}
            style={{ top: em(row.y), height: em(row.height) }}
          >
            <RowName app={app} row={row} />
          </div>
        ))}
      </div>
    </div>
  );
}
