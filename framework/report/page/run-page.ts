import type { TraceColumns } from '../../../sim/index.ts';
import type { NumberColumns } from '../../../sim/trace/columns.ts';
import { planText } from '../../definitions/define/stored-values.ts';
import { VERSION } from '../../common/version.ts';
import type { MessageLabel, View } from '../../pack/view.ts';
import { TEST_STEPS } from '../../definitions/define/revealed.ts';
import { NO_RECORDING } from '../../definitions/recording/recording.ts';
import type { JobReport } from '../../harness/job/job.ts';
import { clusterData } from '../cluster/cluster-data.ts';
import { toJson } from '../json.ts';
import { packNumbers, packTexts } from './packed.ts';
import { pageExplanation } from './page-explanation.ts';
import { pageRecording } from './page-recording.ts';
import { writePage } from './page-file.ts';
import { ORIGINAL, type RunAbout, type RunParts } from './run-parts.ts';
import { labelMessages } from './message-labels.ts';
import { pageWork } from './page-work.ts';
import type { RecordedWindow } from '../../harness/run/trace-window.ts';
import { duration } from '../text/measurements.ts';

/** The trace columns that are stored as separate sections. */
export const traceColumns: readonly (keyof NumberColumns)[] = [
  'event',
  'cause',
  'timeUs',
  'kind',
  'node',
  'incarnation',
  'label',
  'from',
  'to',
  'n',
  'replyTo',
  'text',
  'payload',
];

/** Maximum number of trace records in a page. More would crash a browser. */
export const MAX_RECORDS = 3_000_000;

/** Maximum length of a payload in a page, in characters. */
const MAX_PAYLOAD_LENGTH = 16_384;

/** Maximum length of a message label in a page, in characters. */
const MAX_LABEL_LENGTH = 300;

/** A run, and the source of the user's check that it has failed. */
export type PageReport = JobReport & Pick<RunAbout, 'checkCode'>;

export interface RunPageOptions extends Pick<RunAbout, 'whyReadOnly' | 'version' | 'shrinking'> {
  /** For a shrunk run, the data of the original run's page. */
  readonly original?: Uint8Array | undefined;
}

/** Encodes the data of the page that shows a run. */
export function runPage(
  report: PageReport,
  views: readonly View[],
  remarks: readonly string[] = [],
  { whyReadOnly, version, shrinking, original }: RunPageOptions = {},
): Uint8Array {
  const { plan, result, trace, spans, picture } = report;
  const history = drawnHistory(report);
  const { profile = '', disk = '', clocks = '', hardware = '', ties = '' } = plan ?? {};
  const { checked = [], revealed: told = [], window } = picture ?? {};
  const { labels, remarks: misfits } = labelMessages(trace, told, views);
  const cluster = clusterData({ ...report, history }, views);
  const labelled = views.flatMap((view) => (view.kind === 'messages' ? [view.words] : []));
  const explanation = pageExplanation(report);
  const story = [...explanation.moments, ...explanation.trail].map(({ event }) => event);
  const { stallEvent } = explanation;
  let recording = NO_RECORDING;
  if (report.recording) recording = pageRecording(report.recording, new Set(story), stallEvent);
  const about: RunAbout = {
    result,
    measured: report.overview?.measured,
    window,
    servers: picture?.servers,
    bug: plan?.code?.specimen,
    messageTypes: labelled.flatMap((words) => Object.keys(words)),
    world: { network: profile, disk, clocks, hardware, ties },
    params: plan?.params ?? {},
    views: views.filter((view) => view.kind !== 'messages' && view.kind !== 'cluster'),
    spans,
    records: trace.numbers.event.length,
    strings: trace.strings,
    remarks: [
      ...new Set([
        ...(window ? [windowRemark(window)] : []),
        ...remarks,
        ...misfits,
        ...(result.warnings ?? []),
        ...cluster.problems,
      ]),
    ],
    whyReadOnly,
    explanation,
    version,
    shrinking,
    checkCode: report.checkCode,
  };
  const shown = new Set(views.map((view) => ('name' in view ? view.name : view.kind)));
  const revealed = told.filter(({ view }) => shown.has(view) || view === TEST_STEPS);
  const parts: RunParts = {
    history,
    work: pageWork(report),
    checked,
    revealed,
    cluster,
    recording,
  };
  const json = Object.fromEntries(
    Object.entries(parts).map(([name, part]) => [name, new TextEncoder().encode(toJson(part))]),
  );
  return writePage(
    { kind: 'run', faultlab: VERSION, about: JSON.parse(toJson(about)) },
    {
      ...traceSections(trace),
      ...labelSections(labels, about.records),
      ...json,
      plan: new TextEncoder().encode(plan && planText(plan)),
      ...(original && { [ORIGINAL]: original }),
    },
  );
}

/** Returns the operations that the trace covers. */
function drawnHistory({ history, picture }: JobReport): JobReport['history'] {
  const { fromUs = 0, untilUs = Infinity } = picture?.window ?? {};
  return history.filter(
    ({ invokedUs, completedUs, abandonedUs }) =>
      invokedUs <= untilUs && (completedUs ?? abandonedUs ?? Infinity) >= fromUs,
  );
}

/** Says which part of a run its page draws. */
export function windowRemark({ fromUs, untilUs, lacksRevealed }: RecordedWindow): string {
  return (
    `The page has the events from ${duration(fromUs / 1000)} to ${duration(untilUs / 1000)}` +
    `${lacksRevealed ? ', without logs and tables' : ''}, and the faults and graphs of the ` +
    'whole run. Choose other events with --window FROM..TO.'
  );
}

/** Encodes the trace. Equal payloads are stored once, because protocols repeat most messages. */
function traceSections({ numbers, payloads }: TraceColumns): Record<string, Uint8Array> {
  const ids = new Map<string, number>();
  const idOf = payloads.map((payload) => {
    const text = shortened(toJson(payload) ?? 'null');
    const id = ids.get(text) ?? ids.size + 1;
    ids.set(text, id);
    return id;
  });
  const columns: Record<string, Uint8Array> = {};
  for (const name of traceColumns) {
    const column = numbers[name];
    columns[name] = packNumbers(
      name === 'payload' ? Array.from(column, (id) => idOf[id - 1] ?? 0) : column,
    );
  }
  return { ...columns, payloads: packTexts([...ids.keys()]) };
}

/** Encodes message labels as two columns of indexes into a string table. Index 0 means no label. */
function labelSections(
  labels: ReadonlyMap<number, MessageLabel>,
  records: number,
): Record<'short' | 'told' | 'words', Uint8Array> {
  const ids = new Map<string, number>([['', 0]]);
  const columnOf = (name: keyof MessageLabel): Uint8Array => {
    const column = new Uint32Array(records);
    for (const [record, { [name]: text = '' }] of labels) {
      const cut = text.length > MAX_LABEL_LENGTH ? `${text.slice(0, MAX_LABEL_LENGTH)}…` : text;
      if (!ids.has(cut)) ids.set(cut, ids.size);
      column[record] = ids.get(cut)!;
    }
    return packNumbers(column);
  };
  const columns = { short: columnOf('short'), told: columnOf('told') };
  return { ...columns, words: packTexts([...ids.keys()].slice(1)) };
}

/** Truncates a long payload. The result is no longer valid JSON, so the viewer shows it as text. */
function shortened(json: string): string {
  if (json.length <= MAX_PAYLOAD_LENGTH) return json;
  return `${json.slice(0, MAX_PAYLOAD_LENGTH)} ... (${json.length} characters in total)`;
}
