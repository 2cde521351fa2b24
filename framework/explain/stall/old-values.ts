/**
 * Finds the old values that hold a stall. A loop continues because its conditions keep reading the
 * same values, so these are the ones that were set during the run, but not in its last part.
 */
import { groupBy } from '../../harness/group-by.ts';
import { byName } from '../../harness/lists.ts';
import type { OldValue, StackFrame } from '../../harness/record/explanation.ts';
import { isChange, type Origin, type Read, type CodeSite } from '../../harness/record/recording.ts';
import { isEvent, type TraceRecord } from '../../../sim/index.ts';
import type { DependencyGraph, GraphStep } from '../code/graph.ts';
import { isNodeStart } from '../code/run-index.ts';

/** The last part of a run is this share of its time. */
export const LAST_SHARE = 0.25;

/** A condition is followed back to a field through at most this many variables and calls. */
const DEPTH_MAX = 4;

/** A value on which a condition has depended. */
interface Use {
  readonly reader: GraphStep;
  readonly read: Read;
}

interface OldUse extends Use {
  readonly writer: CodeSite;
  readonly written: TraceRecord;
}

/**
 * Returns the values that a condition reads itself first, and among those the ones that the fewest
 * nodes share.
 * @param lowerFiles the files of a lower layer
 * @param mayBeLower true if that layer may be the one that is stuck. Its values then count if there
 *   are no others
 */
export function oldValues(
  graph: DependencyGraph,
  trace: Iterable<TraceRecord>,
  lowerFiles: ReadonlySet<number | undefined>,
  mayBeLower: boolean,
): OldValue[] {
  const fromUs = (1 - LAST_SHARE) * (graph.index.events.at(-1)?.record.timeUs ?? 0);
  const all = oldUses(graph, trace, fromUs);
  const upper = all.filter(({ reader }) => !lowerFiles.has(reader.site.file));
  const frameOf = ({ file, line, within }: CodeSite): StackFrame => {
    return { path: graph.recording.files[file]!.path, line, within };
  };
  const alike = groupBy(
    (upper.length === 0 && mayBeLower ? all : upper).toSorted(
      (a, b) => b.written.event - a.written.event,
    ),
    ({ read, writer }) => `${read.value} ${writer.file} ${writer.line} ${writer.text}`,
  );
  const values = [...alike.values()]
    .toSorted(
      (a, b) => Number(b.some(isDirect)) - Number(a.some(isDirect)) || nodeCount(a) - nodeCount(b),
    )
    .map((same): OldValue => {
      const { name } = (same.find(isDirect) ?? same[0]!).read;
      const { read, reader, writer, written } = same.find((one) => one.read.name === name)!;
      const own = same.filter((one) => one.read.name === read.name);
      return {
        value: { name: read.name, value: read.value, kind: read.kind },
        nodes: [...new Set(own.map((one) => one.reader.event.node ?? ''))].toSorted(byName),
        ...{ reader: frameOf(reader.site), writer: frameOf(writer), step: read.from! },
        ...{ event: written.event, timeUs: written.timeUs },
        ...gapAfter(graph, writer, written),
      };
    });
  // The statements take turns, so that the elements of one list do not displace all other values.
  const byWriter = groupBy(values, ({ writer }) => `${writer.path} ${writer.line}`);
  return [...byWriter.values()]
    .flatMap((same) => same.map((one, turn) => ({ one, turn })))
    .toSorted((a, b) => a.turn - b.turn)
    .map(({ one }) => one);
}

/** The recorder of JavaScript follows every write, but that of Go sees none while it is off. */
function gapAfter(
  { recording: { files, droppedUntil = 0 }, index }: DependencyGraph,
  writer: CodeSite,
  written: TraceRecord,
): Pick<OldValue, 'gapEndUs'> {
  if (written.event > droppedUntil || !files[writer.file]!.path.endsWith('.go')) return {};
  const next = index.events.find(({ record }) => record.event > droppedUntil);
  return { gapEndUs: (next ?? index.events.at(-1)!).record.timeUs };
}

function isDirect({ reader }: Use): boolean {
  return reader.site.kind === 'condition';
}

function nodeCount(uses: readonly Use[]): number {
  return new Set(uses.map(({ reader }) => reader.event.node)).size;
}

function oldUses(graph: DependencyGraph, trace: Iterable<TraceRecord>, fromUs: number): OldUse[] {
  const { sites, origins } = graph.recording;
  const recent = graph.steps.filter(({ event }) => event.record.timeUs >= fromUs);
  const lastChanges = new Map(
    recent.flatMap(({ event, writes, order }) =>
      writes.filter(isChange).map(({ name }) => [`${event.node} ${name}`, order] as const),
    ),
  );
  const repeated = repeatedUses(graph, recent).filter(
    ({ reader, read }) =>
      (lastChanges.get(`${reader.event.node} ${read.name}`) ?? 0) < reader.order,
  );
  const originOf = ({ read: { from } }: Use): Origin | undefined => {
    const step = graph.step(from);
    return step ? { site: step.siteIndex, event: step.event.record.event } : origins?.[from!];
  };
  const events = new Map<unknown, TraceRecord | undefined>(
    repeated.map((use) => [originOf(use)?.event, undefined]),
  );
  for (const record of trace)
    if (isEvent(record) && events.has(record.event)) events.set(record.event, record);
  return repeated.flatMap((use) => {
    const origin = originOf(use);
    const written = events.get(origin?.event);
    if (written === undefined || written.timeUs === 0 || written.timeUs >= fromUs) return [];
    const writer = sites[origin!.site]!;
    if (writer.kind === 'function' && !isDirect(use)) return [];
    // A node that starts late, or again, also sets its constants then.
    const field = /(\w+)\??\.(?:length|size)$/.exec(use.read.name)?.[1] ?? use.read.field;
    const isAssignedElsewhere = ({ target, within }: CodeSite): boolean =>
      within !== writer.within && target?.split(/[.[]/).includes(field ?? use.read.name) === true;
    const isConstant = isNodeStart(written) || writer.within === 'constructor';
    return isConstant && !sites.some(isAssignedElsewhere) ? [] : [{ ...use, writer, written }];
  });
}

/** Returns the last use of each value on which conditions have depended in several events. */
function repeatedUses(graph: DependencyGraph, recent: readonly GraphStep[]): Use[] {
  const uses = new Map<string, { readonly first: GraphStep; last: Use }>();
  /** The first step that has read a newer value in the same place. */
  const renewals = new Map<string, number>();
  const placeOf = ({ reader, read }: Use): string =>
    `${reader.event.node} ${reader.siteIndex} ${read.name}`;
  const followed = new Set<GraphStep>();
  const follow = (reader: GraphStep, depth: number): void => {
    followed.add(reader);
    for (const read of reader.reads) {
      if (read.from === undefined || read.kind === 'opaque') continue;
      const source = graph.step(read.from);
      if (source !== undefined && source.order >= recent[0]!.order) {
        const place = placeOf({ reader, read });
        if (!renewals.has(place)) renewals.set(place, reader.order);
        const next = source.site.kind === 'function' ? graph.step(source.parent) : source;
        const isLocal =
          next?.event === source.event &&
          next.site.kind !== 'wait' &&
          !source.writes.some(isChange);
        if (isLocal && depth < DEPTH_MAX && !followed.has(next)) follow(next, depth + 1);
        continue;
      }
      // A whole collection is only the place in which a helper has looked for its result.
      if (depth > 1 && read.kind !== undefined) continue;
      const key = `${placeOf({ reader, read })} ${read.from} ${read.value}`;
      uses.set(key, { first: uses.get(key)?.first ?? reader, last: { reader, read } });
    }
  };
  for (const step of recent) if (step.site.kind === 'condition') follow(step, 0);
  return [...uses.values()]
    .filter(({ first, last }) => first.event !== last.reader.event)
    .map(({ last }) => last)
    .filter((use) => (renewals.get(placeOf(use)) ?? 0) < use.reader.order);
}
