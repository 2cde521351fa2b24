/** Runs the first lesson of each system, and picks the messages for its picture in the gallery. */
import type { Pack } from '../../framework/pack/pack.ts';
import { Registry } from '../../framework/pack/registry.ts';
import { executeSpec } from '../../framework/loader/live/execute-spec.ts';
import { stepSpec, type Lesson } from '../../framework/pack/lesson.ts';
import { clusterViewOf } from '../../framework/report/cluster/default-view.ts';
import { byName } from '../../framework/common/lists.ts';
import { isArrival, Messages, REPLY } from '../../framework/explain/trace/messages.ts';
import { Trace, type TraceRecord } from '../../sim/index.ts';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import type { Hop, RunSketch } from './run-picture.ts';

/** A picture ends after this many message delays, or before it needs more nodes than this. */
const MAX_DELAYS = 10;
const MAX_NODES = 9;
/** A picture may start with one of this many first operations of the run. */
const MAX_STARTS = 4;
/** A picture should have at least this many different messages. */
const MIN_VARIETY = 6;
/** The time that a picture leaves between two bursts of messages, in message delays. */
const PAUSE = 0.35;

/**
 * Returns a picture of the first step of a system's first lesson, or of the second step if the
 * first one has few messages. Returns undefined if the system has no lesson.
 */
export async function sketchOf(pack: Pack): Promise<RunSketch | undefined> {
  const [lesson] = pack.lessons ?? [];
  if (lesson === undefined) return undefined;
  const registry = new Registry([pack]);
  let sketch = await sketchOfStep(registry, lesson, 0);
  if (varietyOf(sketch.hops) < MIN_VARIETY && lesson.steps.length > 1) {
    const second = await sketchOfStep(registry, lesson, 1);
    if (varietyOf(second.hops) > varietyOf(sketch.hops)) sketch = second;
  }
  return sketch.hops.length === 0 ? undefined : sketch;
}

/**
 * Returns some consecutive messages of a step's run, without routine messages such as heartbeats.
 * They start where the step does or with an operation, whichever shows more of the protocol.
 */
async function sketchOfStep(registry: Registry, lesson: Lesson, step: number): Promise<RunSketch> {
  const spec = stepSpec(lesson, step);
  const platform = { host: nodeHost(), clockMs: () => 0 };
  const { report } = await executeSpec(registry, spec, 'picture', platform);
  const view = clusterViewOf(registry.viewsOf(spec.scenario), spec.scenario);
  const { windowMs: [fromMs] = [0], names: ownNames } = lesson.steps[step]!;
  const isDrawn = ({ label, from = '', to = '' }: TraceRecord): boolean =>
    from !== to &&
    view.background?.includes(label.replace(REPLY, '')) !== true &&
    ![from, to].some((node) => view.isHidden?.(node));
  const trace = [...Trace.from(report.trace)];
  const records = trace.filter(isDrawn);
  const calls = trace.filter(({ kind }) => kind === 'invocation').slice(0, MAX_STARTS);
  const [hops = []] = [fromMs * 1000, ...calls.map(({ timeUs }) => timeUs)]
    .map((fromUs) => firstHops(records.filter(({ timeUs }) => timeUs >= fromUs)))
    .toSorted((a, b) => varietyOf(b) - varietyOf(a));
  const clients = new Set(report.history.map(({ client }) => client));
  const names = { ...lesson.names, ...ownNames };
  const nodes = [...new Set(hops.flatMap(({ from, to }) => [from, to]))]
    .toSorted((a, b) => Number(clients.has(b)) - Number(clients.has(a)) || byName(a, b))
    .map((id) => ({ id, name: names[id] ?? id }));
  return { nodes, hops };
}

/** Returns the number of different messages in a picture, by sender, receiver and type. */
function varietyOf(hops: readonly Hop[]): number {
  return new Set(hops.map(({ from, to, type }) => `${from} ${to} ${type}`)).size;
}

/**
 * Places the delivered messages on a time axis on which each takes 1, like a Lamport clock. A
 * message that no other one has triggered starts after all earlier ones have arrived.
 */
function firstHops(records: readonly TraceRecord[]): Hop[] {
  const messages = new Messages(records);
  const sentAt = new Map<TraceRecord | undefined, number>();
  /** Each node's time on the axis, and its last event. */
  const clocks = new Map<string, { time: number; last: TraceRecord }>();
  const hops: Hop[] = [];
  let end = -PAUSE;
  for (const record of records) {
    const { kind, label, from = '', to = '', timeUs } = record;
    if (kind === 'send' && isArrival(messages.end(record) ?? record)) {
      const own = clocks.get(from);
      const isTriggered = own !== undefined && (isArrival(own.last) || own.last.timeUs === timeUs);
      const time = isTriggered ? own.time : end + PAUSE;
      clocks.set(from, { time, last: record });
      sentAt.set(record, time);
    }
    const sent = isArrival(record) ? sentAt.get(messages.sending(record)) : undefined;
    if (sent === undefined) continue;
    const arrived = Math.max(sent + 1, clocks.get(to)?.time ?? 0);
    clocks.set(to, { time: arrived, last: record });
    if (arrived > MAX_DELAYS || clocks.size > MAX_NODES) break;
    end = Math.max(end, arrived);
    const isReply = label.endsWith(REPLY);
    hops.push({ from, to, type: label.replace(REPLY, ''), isReply, sent, arrived });
  }
  return hops;
}
