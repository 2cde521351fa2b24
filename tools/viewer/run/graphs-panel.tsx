import type { VNode } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { lowerBound } from '../../../framework/common/lists.ts';
import { stepsOf, type Graph } from '../model/graphs.ts';
import { useStore } from '../app/hooks.ts';
import { GraphPlots, heightOf } from './graph-plots.ts';
import type { RunApp } from './run-app.ts';
import { em, scaleOf } from '../canvas/scale.ts';
import { duration, measuredText } from '../../../framework/report/text/measurements.ts';
import { sum } from '../../../framework/common/sum.ts';
import type { Measurements } from '../../../framework/definitions/measure/measurements.ts';

interface Props {
  readonly app: RunApp;
}

/** The graphs of messages and operations below the diagram. */
export function Graphs({ app }: Props): VNode | null {
  const { hasGraphs } = useStore(app.store, 'hasGraphs');
  if (!hasGraphs) return null;
  if (app.model.graphs.length === 0) {
    return <p class="graphs-none dim">This run has no messages and no operations.</p>;
  }
  return <Plots app={app} />;
}

function Plots({ app }: Props): VNode {
  const { measured } = app.model.data.about;
  const box = useRef<HTMLCanvasElement>(null);
  useEffect(() => {
    const plots = new GraphPlots(box.current!, app);
    return () => plots.close();
  }, [app]);
  return (
    <>
      {measured && <p class="graph-summary">{summaryOf(measured)}</p>}
      <Names app={app} />
      <canvas
        class="graphs"
        ref={box}
        role="img"
        aria-label="Graphs of messages and operations over time"
        style={{ height: em(sum(app.model.graphs, heightOf)) }}
      />
    </>
  );
}

function summaryOf(measured: Measurements): string {
  const { unit, startUpMs, outageMs } = measured;
  const text = measuredText(measured);
  if (unit === 'task' || startUpMs === undefined) return text;
  return `${text}; at most ${duration(outageMs)} without an answer`;
}

/**
 * The legends of the graphs. They show the values at the mouse pointer, or at the playback cursor
 * if the pointer is elsewhere. Until the cursor is moved, they describe the whole run.
 */
function Names({ app }: Props): VNode {
  const state = useStore(app.store, 'window', 'pointerUs', 'cursorUs', 'hasCursorMoved');
  const { window, pointerUs, cursorUs, hasCursorMoved } = state;
  const us = Number.isNaN(pointerUs) ? cursorUs : pointerUs;
  const canvas = document.querySelector('.graphs');
  const width = canvas === null ? 1000 : canvas.clientWidth / scaleOf(canvas);
  const steps = stepsOf(window, width);
  const at = Math.max(0, lowerBound(steps.fromUs, us + 1) - 1);
  const isWhole = !hasCursorMoved && Number.isNaN(pointerUs);
  const [fromUs, untilUs] = isWhole
    ? [0, app.model.data.endUs + 1]
    : [steps.fromUs[at]!, steps.untilUs[at]!];
  return (
    <div class="graph-names">
      {app.model.graphs.map((graph) => (
        <GraphName key={graph.title} {...{ graph, fromUs, untilUs, isWhole }} />
      ))}
    </div>
  );
}

interface NameProps {
  readonly graph: Graph;
  readonly fromUs: number;
  readonly untilUs: number;
  /** True if the interval is the whole run. */
  readonly isWhole: boolean;
}

function GraphName({ graph, fromUs, untilUs, isWhole }: NameProps): VNode {
  const { title, unit, lines } = graph;
  return (
    <div class="graph-name" style={{ height: em(heightOf(graph)) }}>
      <div>
        <b>{title}</b> <span class="dim">{isWhole ? `${unit}, overall` : unit}</span>
      </div>
      {lines.map(({ name, hue, isHollow = false, in: valueIn }) => (
        <div key={name} class="graph-line">
          <span class={swatchOf(hue, isHollow, unit === 'ms')} />
          <span>{name}</span>
          <span class="graph-value">{valueText(valueIn(fromUs, untilUs))}</span>
        </div>
      ))}
    </div>
  );
}

function swatchOf(hue: number, isHollow: boolean, isDot: boolean): string {
  return `graph-swatch hue-${hue}${isHollow ? ' hollow' : ''}${isDot ? ' dot' : ''}`;
}

function valueText(value: number | null): string {
  if (value === null) return '–';
  return Number.isInteger(value) || value >= 100 ? value.toFixed(0) : value.toPrecision(2);
}
