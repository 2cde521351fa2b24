import type { VNode } from 'preact';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { GraphStep } from '../../../framework/explain/code/graph.ts';
import type { QuotedCode } from '../../../framework/report/page/run-parts.ts';
import { useStore } from '../app/hooks.ts';
import { isSamePlace, type Place } from '../model/recorded-code.ts';
import { linesThatRan, rangesOf, type LineRange } from '../model/source-excerpts.ts';
import { colouredLines, type Piece } from '../model/syntax.ts';
import { ResizeHandle } from '../parts/resize-handle.tsx';
import { CodeInspector } from './code-inspector.tsx';
import type { RunApp } from './run-app.ts';
import { LineValues } from './why-panel.tsx';

/** A failure with more lanes than this opens with a lower pane, to leave room for them. */
const FEW_LANES = 4;

/** The maximum length of a displayed line, in characters. Generated code has very long lines. */
const MAX_LINE_LENGTH = 400;

/** The pane below the diagram, which shows the code as it ran in the selected event. */
export function SourcePane({ app }: { readonly app: RunApp }): VNode | null {
  const { hasSource, model, place, trail } = useStore(
    app.store,
    'hasSource',
    'model',
    'place',
    'selected',
    'trail',
  );
  const { code } = model;
  const event = app.selectedEvent;
  const ran = useMemo(
    () => linesThatRan(code.why.stepsAt(event), trail.at(-1)?.step),
    [code, event, trail],
  );
  const [height, setHeight] = useState<number>();
  const isLow = model.failure !== undefined && model.lanes.length > FEW_LANES;
  const box = useRef<HTMLDivElement>(null);
  useEffect(() => scrollToCode(box.current), [event, place, hasSource]);
  const { viewHeight } = useStore(app.store, 'viewHeight');
  useEffect(() => {
    if (hasSource && !code.isEmpty) app.scrollToLane();
  }, [event, viewHeight]);
  const { checkCode, result } = model.data.about;
  if (!hasSource || (code.isEmpty && checkCode === undefined)) return null;
  const omitted = code.at(event).reduce((sum, one) => sum + one.omitted, 0);
  return (
    <section
      class={isLow ? 'source-pane is-low' : 'source-pane'}
      aria-label="Source"
      style={{ height: height && `${height}vh` }}
    >
      <ResizeHandle label="Height of the source" edge="top" onResize={setHeight} />
      <div class="source" ref={box} tabIndex={0} role="region" aria-label="Source code">
        {checkCode && <CheckCode {...checkCode} hasFailed={event === result.event} />}
        {ran.size === 0 && !code.isEmpty && <p class="source-note">{whyNoCode(app)}</p>}
        {omitted > 0 && (
          <p class="source-note">{omitted} steps in the middle of this event were not recorded.</p>
        )}
        {[...new Set([...ran.keys(), ...code.files])].map((file) => (
          <SourceFile key={`${event} ${file}`} app={app} file={file} ran={ran.get(file)} />
        ))}
        {code.recording.problems?.map((problem) => (
          <p key={problem} class="source-note odd">
            Note: {problem}.
          </p>
        ))}
      </div>
      {!code.isEmpty && <CodeInspector app={app} />}
    </section>
  );
}

/** The user's check that has failed. The pane scrolls to it in the failing event. */
function CheckCode({
  title,
  path,
  line,
  lines,
  hasFailed,
}: QuotedCode & { hasFailed: boolean }): VNode {
  return (
    <div class="source-file">
      <h2>
        {path}: {title}
      </h2>
      {colouredLines(path, lines).map((pieces, i) => (
        <div key={i} class={hasFailed && i === 0 ? 'source-line is-first' : 'source-line'}>
          <span class="line-number">{line + i}</span>
          <Pieces pieces={pieces} />
        </div>
      ))}
    </div>
  );
}

function Pieces({ pieces }: { readonly pieces: readonly Piece[] }): VNode {
  return (
    <code>
      {pieces.map((piece, i) => (
        <span key={i} class={piece.style}>
          {piece.text}
        </span>
      ))}
    </code>
  );
}

function whyNoCode({ selectedEvent: event, model }: RunApp): string {
  if (event < 0) return 'Select an event to see the lines that it ran, or open a file below.';
  const isDropped = event <= (model.code.recording.droppedUntil ?? 0);
  return isDropped
    ? `The code of event ${event} was dropped. See the note below.`
    : `Event ${event} ran none of the recorded code.`;
}

/** Scrolls to the selected line, or else to the first line that the story quotes or that ran. */
function scrollToCode(box: HTMLElement | null): void {
  const line = ['.is-selected', '.is-first', '.has-run']
    .map((selector) => box?.querySelector(selector))
    .find((found) => found !== null);
  if (box === null || line === undefined) return;
  const [shown, { top, bottom, height }] = [line, box].map((one) =>
    one.getBoundingClientRect(),
  ) as [DOMRect, DOMRect];
  const isSelected = line.classList.contains('is-selected');
  if (isSelected && shown.top >= top + shown.height && shown.bottom <= bottom) return;
  box.scrollTop += shown.top - top - height / (isSelected ? 2.5 : 4);
}

interface FileProps {
  readonly app: RunApp;
  readonly file: number;
  /** The lines of the file that the selected event ran. */
  readonly ran: ReadonlyMap<number, GraphStep> | undefined;
}

function SourceFile({ app, file, ran }: FileProps): VNode {
  const { code, moments } = app.model;
  const { place } = app.state;
  const [opened, setOpened] = useState<readonly LineRange[]>([]);
  const lines = code.linesOf(file);
  const isOpen = (line: number): boolean =>
    opened.some(({ from, to }) => from <= line && line <= to);
  const wanted = [...(ran?.keys() ?? []), ...(place?.file === file ? [place.line] : [])];
  const quoted = moments
    .filter(({ event }) => event === app.selectedEvent)
    .flatMap((moment) => (moment.code === undefined ? [] : [code.placeOf(moment.code)]));
  return (
    <div class="source-file">
      <h2>{code.pathOf(file)}</h2>
      {rangesOf(lines.length, wanted).map((range) =>
        range.isFolded && !isOpen(range.from) ? (
          <button
            key={range.from}
            type="button"
            class="source-gap"
            onClick={() => setOpened([...opened, range])}
          >
            Show lines {range.from} to {range.to}
          </button>
        ) : (
          lines.slice(range.from - 1, range.to).map((text, i) => {
            const here = { file, line: range.from + i };
            const quote = quoted.findIndex((one) => isSamePlace(one, here));
            const props = { app, place: here, text, quote, ran: ran?.get(here.line) };
            return <SourceLine key={here.line} {...props} />;
          })
        ),
      )}
    </div>
  );
}

interface LineProps {
  readonly app: RunApp;
  readonly place: Place;
  readonly text: string;
  readonly ran: GraphStep | undefined;
  /** The line's index among those that the story quotes for the selected event, or else -1. */
  readonly quote: number;
}

function SourceLine({ app, place, text, ran, quote }: LineProps): VNode {
  const { length: count } = app.model.code.eventsOf(place);
  const isSelected = isSamePlace(app.state.place, place);
  const classes = [
    ran && 'has-run',
    quote >= 0 && 'is-quoted',
    quote === 0 && 'is-first',
    isSelected && 'is-selected',
  ];
  const select = (): void => {
    // Dragging over the code selects its text for copying, and also ends in a click.
    if (count > 0 && getSelection()?.isCollapsed !== false) app.selectLine(place);
  };
  return (
    <div class={['source-line', ...classes.filter(Boolean)].join(' ')} onClick={select}>
      {count === 0 ? (
        <span class="line-number">{place.line}</span>
      ) : (
        <button
          type="button"
          class="line-number"
          title={`List the events that ran this line (${count})`}
        >
          {place.line}
        </button>
      )}
      <span>
        {text.length > MAX_LINE_LENGTH ? (
          <code>{text.slice(0, MAX_LINE_LENGTH)}…</code>
        ) : (
          <Pieces pieces={app.model.code.piecesOf(place)} />
        )}
        {ran !== undefined && <LineValues app={app} step={ran} />}
      </span>
    </div>
  );
}
