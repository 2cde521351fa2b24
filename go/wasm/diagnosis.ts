/**
 * Explains a failed run of a Go solution from its trace. The Go programs write the lines that this
 * file parses; see shims/host/tell.go.
 */
import type { RunResult } from '../../harness/judge/result.ts';
import { storedCheckName } from '../../harness/judge/stored-check-names.ts';
import type { JobReport } from '../../harness/run/job.ts';
import { TESTER } from '../../harness/run/scenario-tester.ts';
import { Trace, type TraceRecord } from '../../sim/index.ts';
import { SLOW_HANDLER_MS } from './slow-handlers.ts';

/** The first trace line of each incarnation of a node that runs Go code. */
export const PROCESS_STARTED = 'Go process started';

/** The trace line of a server that finds a snapshot in its persister when it starts. */
export const STARTS_FROM_SNAPSHOT = 'starts from a persisted snapshot';

/** The maximum number of source lines that a diagnosis shows. */
const MAX_SOURCE_LINES = 4;

/** A call counts as repeated if one operation has made it at least this often. */
const MIN_REPEATS = 10;

/**
 * The kinds of trace record that start a chain of events: a client's operation, and a node's start
 * or restart. The backward search for a failure's causes stops at them.
 */
const ORIGINS: readonly string[] = ['invocation', 'start', 'restart'];

/** A controller counts as stuck if it repeats a call within this many µs before the run ends. */
const RECENT_US = 10_000_000;

/** Matches the names of servers, such as `s0` and `g1.s0`. */
const SERVER = /(^|\.)s\d+$/;

/**
 * Matches the names of the checks on Raft itself. A bug in the Snapshot or Restore method of the
 * service above Raft cannot make these checks fail.
 */
const RAFT_CHECK = /^(Election|Leader|Log|State Machine|Commit|Monotone|one leader|apply order)/;

/** Matches a finished RPC: its target, method, reply (if any) and call site. */
const CALL = /^(\S+) (\S+) .*? (?:got no reply|replied (.*)) \(called at (\S+)\)$/s;

/** Matches the end of a line about a change of state, which names the function that made it. */
const FUNCTION = / \(in (\S+)\)$/;

/** A line that a node has written to the trace. */
interface Line {
  readonly node: string;
  readonly text: string;
  readonly event: number;
  readonly timeUs: number;
}

/** The parts of a report that {@link diagnose} reads. */
export type FailedRun = Pick<JobReport, 'trace' | 'result' | 'history'>;

/**
 * Returns a few lines that help a student find the cause of a failure: first the lines of their
 * code that led to it, then context such as a failed Decode. The result may be empty.
 * @param run a failed run that was traced at the default level
 */
export function diagnose(run: FailedRun): string[] {
  // The patterns in this file match the short names under which checks are stored.
  const result = { ...run.result, check: storedCheckName(run.result.check ?? '') };
  const trace = Trace.from(run.trace);
  const lines = [...trace]
    .filter(({ event }) => event <= (result.event ?? Infinity))
    .flatMap(lineOf);
  const isTimeout = result.class === 'liveness';
  const chain = isTimeout ? [] : causalLines(trace, failingEvent(run));
  const named = namedNodes(result, lines);
  const involved = new Set([...named, ...chain.map(({ node }) => node)]);
  const blocked = [
    ...lines.filter(({ text }) => /^at \S+: .* has not returned for /.test(text)),
    ...(isTimeout ? stuckHandlers(result, lines) : []),
  ];
  const repeated = isTimeout || isClientCrash(run) ? repeatedCalls(run, lines) : [];
  // If a run timed out without a blocked or repeated call, no single event is to blame. Show the
  // servers' last state changes instead.
  const needsFallback = isTimeout && blocked.length + repeated.length === 0;
  const causes = needsFallback
    ? lastChanges(lines, named)
    : sourceLines(result, chain, named, lines);
  const step = isTimeout ? undefined : wrongStep(result, lines, named);
  return [
    ...(step === undefined ? [] : [describeStep(step)]),
    ...[...blocked.slice(0, 1), ...causes].map(format),
    ...repeated,
    // The note on a history names the put that has returned the wrong error, if there is one.
    ...(result.note?.includes('ErrVersion') === true ? [result.note] : []),
    ...persistenceProblems(result, lines),
    ...(step === undefined ? snapshotRestart(result, lines, involved) : []),
  ];
}

/**
 * Returns the change of Raft's state that first broke one of Raft's rules, if it is known. The
 * invariants on Raft's fields fail in the very event of that change. An entry that is applied out
 * of order may be the late effect of a snapshot that has moved the applied index.
 */
function wrongStep(
  { check = '', event }: RunResult,
  lines: readonly Line[],
  named: readonly string[],
): Line | undefined {
  if (!RAFT_CHECK.test(check) && check !== 'Elected by a Majority') return undefined;
  const changes = lines.filter((line) => isChange(line) && FUNCTION.test(line.text));
  if (check === 'apply order') {
    const started = lines.findLast(
      (line) => line.node === named[0] && line.text === PROCESS_STARTED,
    );
    const own = changes.filter(
      (line) => line.node === named[0] && line.event >= (started?.event ?? 0),
    );
    return own.findLast(({ text }) => {
      const [, from, to] = /appl\w* (-?\d+) -> (-?\d+)/i.exec(text) ?? [];
      return Number(to) < Number(from);
    });
  }
  const topic = topicOf(check);
  const inEvent = changes.filter((line) => line.event === event);
  return inEvent.find((line) => topic.test(changeIn(line))) ?? inEvent[0];
}

/** Returns the RPC handlers that were still blocked at the end of the run, longest wait first. */
function stuckHandlers({ simMs }: RunResult, lines: readonly Line[]): Line[] {
  const waited = ({ text }: Line): number =>
    Number(/^at \S+: the handler of \S+ has been waiting for (\d+) s/.exec(text)?.[1] ?? 0);
  return lines
    .filter((line) => line.timeUs >= (simMs - SLOW_HANDLER_MS) * 1000 && waited(line) > 0)
    .toSorted((a, b) => waited(b) - waited(a));
}

function describeStep({ event, timeUs, node, text }: Line): string {
  const place = `${FUNCTION.exec(text)![1]} (${text.slice('at '.length, text.indexOf(': '))})`;
  return `First wrong step: event ${event} at ${seconds(timeUs)} on ${node}, in ${place}`;
}

/** Returns a pattern for the names of the fields that a check is about. */
function topicOf(check: string): RegExp {
  return /Elect|leader a term/.test(check) ? /role|state|leader/i : /log|entries|commit/i;
}

function isClientCrash({ result: { verdict, where = '' }, history }: FailedRun): boolean {
  return verdict === 'crash' && history.some(({ client }) => where.startsWith(`${client}#`));
}

function lineOf({ kind, node, text, event, timeUs }: TraceRecord): Line[] {
  return kind === 'log' && node !== undefined && text !== undefined
    ? [{ node, text, event, timeUs }]
    : [];
}

/** Returns the event at which the failure happened, which may be before it was detected. */
function failingEvent({ result, history }: FailedRun): number {
  const culprit = result.story?.findLast(({ isCulprit }) => isCulprit === true);
  const operation = history.find(
    ({ client, invokedUs, completedUs = Infinity }) =>
      client === culprit?.who && invokedUs <= culprit.timeUs && culprit.timeUs < completedUs,
  );
  return operation?.event ?? result.event ?? 0;
}

/** Returns the trace lines of an event and of the events that caused it, oldest first. */
function causalLines(trace: Trace, event: number): Line[] {
  const chain: TraceRecord[][] = [];
  // Follow at most 12 causes, because earlier events are rarely related to the failure.
  for (let number = event; number > 0 && chain.length < 12;) {
    const records = trace.of(number);
    const cause = records[0]?.cause ?? 0;
    chain.push(records);
    if (cause >= number || records.some(({ kind }) => ORIGINS.includes(kind))) break;
    number = cause;
  }
  return chain.toReversed().flat().flatMap(lineOf);
}

/**
 * Returns the nodes that a failure's message mentions, either by name (`s1`) or through their
 * replica group (`group 2`).
 */
function namedNodes({ reason = '', where = '' }: RunResult, lines: readonly Line[]): string[] {
  const words = new Set(`${reason} ${where}`.split(/[^\w.+]+/));
  const groups = [...reason.matchAll(/\bgroup (\d+)/g)].map(([, gid]) => `g${gid}`);
  return [...new Set(lines.map(({ node }) => node))].filter(
    (node) => node !== TESTER && (words.has(node) || groups.includes(groupOf(node))),
  );
}

/**
 * Selects the trace lines to show for a failure: the last state changes among the events that
 * caused it. If the failure's message names a server that has no such event, also selects that
 * server's last relevant change. For example, if two servers lead in the same term, this shows when
 * each of them was elected.
 */
function sourceLines(
  { check = '' }: RunResult,
  chain: readonly Line[],
  named: readonly string[],
  lines: readonly Line[],
): Line[] {
  if (chain.length === 0) return [];
  const topic = topicOf(check);
  const isOnTopic = (line: Line): boolean => isChange(line) && topic.test(changeIn(line));
  const others = named
    .filter((node) => !chain.some((line) => line.node === node && isOnTopic(line)))
    .flatMap((node) => lines.findLast((line) => line.node === node && isOnTopic(line)) ?? [])
    .slice(0, RAFT_CHECK.test(check) ? 2 : 0);
  // If a client got a wrong result, show its last RPC, which is more useful than Raft's state.
  const reply = RAFT_CHECK.test(check) ? undefined : chain.findLast(({ text }) => CALL.test(text));
  const extra = reply === undefined ? others : [reply];
  const changes = chain.filter(isChange).slice(extra.length - MAX_SOURCE_LINES);
  const selected = new Set([...changes, ...extra]);
  return [...selected].toSorted((a, b) => a.event - b.event);
}

/**
 * Returns the most recent state changes in the trace, at most one per line of the student's code.
 * If any of the `named` servers has changed its state, only their changes are considered.
 */
function lastChanges(lines: readonly Line[], named: readonly string[]): Line[] {
  const changes = lines.filter(isChange);
  const onNamed = changes.filter(({ node }) => named.includes(node));
  const byPlace = new Map<string, Line>();
  for (const line of onNamed.length > 0 ? onNamed : changes) {
    byPlace.delete(placeIn(line));
    byPlace.set(placeIn(line), line);
  }
  return [...byPlace.values()].slice(1 - MAX_SOURCE_LINES);
}

/** Describes the call that the oldest pending operation has repeated most recently. */
function repeatedCalls(run: FailedRun, lines: readonly Line[]): string[] {
  for (const { client, invokedUs, input } of pendingWork(run, lines)) {
    const calls = lines
      .filter(({ node, timeUs }) => node === client && timeUs >= invokedUs)
      .map(({ text }) => CALL.exec(text))
      .filter((call) => call !== null);
    // Count the calls, in order to report the most frequent one. A sharded clerk alternates between
    // several RPCs, and the most frequent one is the one that it keeps retrying.
    const counts = new Map<string, number>();
    for (const call of calls) counts.set(call[4]!, (counts.get(call[4]!) ?? 0) + 1);
    const [place, count = 0] = [...counts].toSorted((a, b) => b[1] - a[1])[0] ?? [];
    if (count < MIN_REPEATS) continue;
    const own = calls.filter((call) => call[4] === place);
    // Describe only the latest calls, because earlier calls of the operation may have succeeded.
    const recent = own.slice(-MIN_REPEATS);
    const targets = [...new Set(recent.map(([, target]) => target!))].toSorted();
    const reply = recent.findLast((call) => call[3] !== undefined)?.[3];
    const outcome = reply === undefined ? 'without a reply' : `and the last reply was ${reply}`;
    const method = own[0]![2];
    const { op = 'current call', key } = (input ?? {}) as { op?: string; key?: string };
    return [
      `${client} is stuck in its ${op}${key === undefined ? '' : ` of "${key}"`}: at ${place} it ` +
        `has called ${method} on ${targets.join(', ')} ${count} times, ${outcome}`,
    ];
  }
  return [];
}

/**
 * Returns the work that was unfinished when the run ended: the clients' pending operations, and
 * then one entry for each controller that was still sending RPCs. Controllers are not in the
 * history.
 */
function pendingWork(
  { history, result }: FailedRun,
  lines: readonly Line[],
): Pick<FailedRun['history'][number], 'client' | 'invokedUs' | 'input'>[] {
  const sinceUs = result.simMs * 1000 - RECENT_US;
  const callers = lines.filter(({ text, timeUs }) => timeUs >= sinceUs && CALL.test(text));
  const others = [...new Set(callers.map(({ node }) => node))].filter(
    (node) => !SERVER.test(node) && !history.some(({ client }) => client === node),
  );
  return [
    ...history.filter(({ status }) => status === 'pending'),
    ...others.map((client) => ({ client, invokedUs: sinceUs, input: undefined })),
  ];
}

function persistenceProblems({ reason = '' }: RunResult, lines: readonly Line[]): string[] {
  // Solutions commonly decode an empty snapshot at the first start, and ignore the error.
  const decode = lines.findLast(({ text }) => /^at \S+: Decode failed: (?!EOF$)/.test(text));
  const emptied = lines.find(({ text }) => /^at \S+: saved an empty snapshot$/.test(text));
  const isAboutSnapshots = /snapshot/i.test(reason) || lines.some(needsSnapshotAfter(emptied));
  return [
    ...(decode === undefined
      ? []
      : [`${format(decode)}; check the order of Encode calls and labgob.Register`]),
    ...(emptied === undefined || !isAboutSnapshots
      ? []
      : [`${format(emptied)}; every Save must pass the current snapshot`]),
  ];
}

/** Matches the lines in which the server of a save later restarts, or sends its snapshot. */
function needsSnapshotAfter(save: Line | undefined): (line: Line) => boolean {
  return ({ node, event, text }) =>
    node === save?.node &&
    event > save.event &&
    (text === PROCESS_STARTED || CALL.exec(text)?.[2]?.endsWith('.InstallSnapshot') === true);
}

/**
 * Returns advice to check Snapshot and Restore, if a server that is involved in the failure has
 * restarted from a snapshot.
 */
function snapshotRestart(
  { check = '', simMs, class: kind }: RunResult,
  lines: readonly Line[],
  involved: ReadonlySet<string>,
): string[] {
  if (kind === 'performance') return [];
  const restarts = lines.filter(({ text }) => text === STARTS_FROM_SNAPSHOT);
  const groups = new Set([...involved].map(groupOf));
  const restart =
    restarts.findLast(({ node }) => involved.has(node)) ??
    restarts.findLast(({ node }) => groups.has(groupOf(node))) ??
    // A run that timed out does not point to any server, so take the last restart of any server.
    (kind === 'liveness' ? restarts.at(-1) : undefined);
  if (restart === undefined) return [];
  const gid = /^g(\d+)/.exec(restart.node)?.[1];
  const who = gid === undefined ? restart.node : `${restart.node} of group ${gid}`;
  const endUs = lines.at(-1)?.timeUs ?? simMs * 1000;
  const hasService = lines.some(({ text }) => /^\S+ (?!Raft\.)\S+ .*\(called at /s.test(text));
  const advice =
    hasService && !RAFT_CHECK.test(check)
      ? 'check that Snapshot and Restore cover all of the state'
      : 'check what Make restores from the persister';
  return [
    `${who} restarted from a snapshot ${seconds(endUs - restart.timeUs)} before the run ended; ` +
      advice,
  ];
}

function isChange({ text }: Line): boolean {
  return /^at \S+: .* -> /.test(text);
}

function placeIn({ text }: Line): string {
  return text.slice(0, text.indexOf(': '));
}

function changeIn({ text }: Line): string {
  return text.slice(text.indexOf(': ')).replace(FUNCTION, '');
}

/** Returns `g2` for `g2.s0`, and an empty string for a node outside the shard groups. */
function groupOf(node: string): string {
  return /^g\d+/.exec(node)?.[0] ?? '';
}

function format({ node, text, timeUs }: Line): string {
  const [, target, method, reply, place] = CALL.exec(text) ?? [];
  const outcome = reply === undefined ? 'got no reply' : `returned ${reply}`;
  const what = place === undefined ? text : `at ${place}: ${method} on ${target} ${outcome}`;
  return `${seconds(timeUs)} ${node} ${what}`;
}

function seconds(us: number): string {
  return `${(us / 1e6).toFixed(3)} s`;
}
