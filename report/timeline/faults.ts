/** Describes the faults, crashes and lost messages of a run. */
import { groupBy } from '../../harness/group-by.ts';
import type { TraceRecord } from '../../sim/index.ts';
import { blocksOf } from '../trace/cuts.ts';
import { faultSpans } from '../trace/fault-spans.ts';
import { timeText, type Fact, type Past } from './fact.ts';

/** With more lost messages than this, the network is lossy, and no single loss stands out. */
const LOSSES_MAX = 8;

const OUTAGES: ReadonlySet<string> = new Set(['crash', 'cut', 'partition']);

export function faultFacts({ records, isHidden }: Past): Fact[] {
  const spans = faultSpans(records);
  const starts = records.filter(({ kind }) => kind === 'fault');
  const lasting = spans
    .filter(({ action }) => !action.kind.startsWith('crash') || 'wipe' in action)
    .map(({ id, text, fromUs, untilUs, action }) => {
      const start = starts.find(({ label, timeUs }) => label === id && timeUs === fromUs)!;
      const end = untilUs === Infinity ? '' : `, until ${timeText(untilUs)}`;
      return faultAt(start, text + end, OUTAGES.has(action.kind) ? 'outage' : 'fault');
    });
  // The line of an outage already says that its messages are lost.
  const isExpected = ({ timeUs, from = '', to = '', label }: TraceRecord): boolean =>
    spans.some((span) => {
      const { fromUs, untilUs, nodes, action } = span;
      if (timeUs < fromUs || timeUs > untilUs) return false;
      if (action.kind === 'crash') return nodes.has(from) || nodes.has(to);
      return blocksOf(action, label)?.(from, to) === true;
    });
  const lost = records.filter(
    (one) => one.kind === 'lost' && !isHidden(one.label) && !isExpected(one),
  );
  const losses = lost.length > LOSSES_MAX ? [] : lossFacts(lost);
  const errors = records.flatMap((record) => {
    const { kind, node, label, payload } = record;
    const { call, file } = (kind === 'save' ? (payload ?? {}) : {}) as {
      call?: string;
      file?: string;
    };
    return call === undefined
      ? []
      : [faultAt(record, `${call} of ${file} fails on ${node} with ${label}`, 'loss')];
  });
  return [...lasting, ...crashFacts(records), ...losses, ...errors];
}

function faultAt(
  { event, timeUs }: TraceRecord,
  text: string,
  kind: 'outage' | 'fault' | 'loss',
): Fact {
  return { type: 'fault', event, timeUs, nodes: [], kind, text: () => text };
}

/** Returns one fact for the nodes that crash at the same time, and restart at the same time. */
function crashFacts(records: readonly TraceRecord[]): Fact[] {
  const lives = records.filter(({ kind }) => kind === 'crash' || kind === 'restart');
  const crashes = lives.flatMap((crash, i) => {
    if (crash.kind !== 'crash') return [];
    const restart = lives.find(({ node }, at) => at > i && node === crash.node);
    return [
      { crash, end: restart === undefined ? '' : `, restart at ${timeText(restart.timeUs)}` },
    ];
  });
  const groups = groupBy(crashes, ({ crash, end }) => `${crash.timeUs} ${crash.label} ${end}`);
  return [...groups.values()].map((group) => {
    const { crash, end } = group[0]!;
    const nodes = group.map((one) => one.crash.node).join(' ');
    const how = crash.label === 'crash' ? '' : ` (${crash.label})`;
    return faultAt(crash, `crash ${nodes}${how}${end}`, 'outage');
  });
}

function lossFacts(lost: readonly TraceRecord[]): Fact[] {
  const groups = groupBy(lost, ({ from, label, timeUs }) => `${from} ${label} ${timeUs}`);
  return [...groups.values()].map((group) => {
    const { from, label } = group[0]!;
    const receivers = group.map(({ to }) => to).join(' ');
    return faultAt(group[0]!, `${label} from ${from} to ${receivers} is lost`, 'loss');
  });
}
