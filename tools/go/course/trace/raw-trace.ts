/** Parses the records that ../tracer/ writes among the output of a test. */
import { shortFunctionName } from '../../build/source-text.ts';
import { isStudentFrame, type Frame } from '../stacks.ts';
import { SERVER_DEATH, type TestOutcome } from '../test-output.ts';

/** One execution of a statement of the student's code. */
export interface RawSite {
  /** The number of the step within its process. */
  readonly step: number;
  /** The calls, innermost first, each as `function file:line`. */
  readonly stack: readonly string[];
}

/** A log entry: its integer fields by name, and its command as `$command`. */
export type RawEntry = Readonly<Record<string, unknown>>;

/** A change of one field of a Raft. A slice has `from` and `entries` instead of `value`. */
export interface FieldChange {
  readonly name: string;
  readonly value?: number | string | boolean | readonly number[];
  /** The position from which `entries` replace the rest of the slice. */
  readonly from?: number;
  readonly entries?: readonly RawEntry[];
  /** The last assignment to a field of this name. Null if none is known. */
  readonly site: RawSite | null;
}

/** A snapshot that a server has passed to its persister. */
export interface RawSnapshot {
  readonly size: number;
  readonly checksum: number;
}

/** A get (`Op` is 0) or a put. Until 2024 there was an append (2), and no version. */
interface RawKvOperation {
  readonly input: { Op: number; Key: string; Value: string; Version: number };
  readonly output: { Value: string; Version: number; Err: string };
}

/** The tester's name of a server: a number, or a string such as `server-100-0`. */
type ServerName = string | number;

/** A place within a call of a method of a clerk or controller. */
interface InInvocation {
  /** The number of the outermost such call, or 0 if there is none. */
  readonly invocation: number;
  readonly stack: string[];
}

type Body =
  | ({ kind: 'call'; cause: number; end: string; method: string; value: unknown } & InInvocation)
  | ({ kind: 'invoke' | 'result' } & InInvocation)
  | { kind: 'code'; process: number; steps: string }
  | { kind: 'code-limit' }
  | { kind: 'print-limit' }
  | { kind: 'caller' }
  | { kind: 'gap'; untilNs: number }
  | { kind: 'exit'; code: number; stack: string[] }
  | { kind: 'test-step'; name: string; values: unknown[] }
  | { kind: 'create'; stack: string[] }
  | { kind: 'route'; server: ServerName | null; ok: boolean }
  | { kind: 'handle'; method: string }
  | { kind: 'reply'; value: unknown }
  | { kind: 'return'; ok: boolean }
  | { kind: 'start'; server: ServerName }
  | { kind: 'crash'; name: ServerName }
  | { kind: 'peer'; end: string }
  | { kind: 'end'; name: string; value: ServerName }
  | { kind: 'link' | 'mode'; name: string; value: boolean }
  | { kind: 'save'; site: RawSite; bytes: number; snapshot: RawSnapshot | null }
  | { kind: 'apply'; value: Readonly<Record<string, unknown>>; site: RawSite | null }
  | { kind: 'fields'; held: string[]; changes: FieldChange[]; site: RawSite }
  | ({ kind: 'operation'; client: number; callNs: number; returnNs: number } & RawKvOperation)
  | { kind: 'print'; size: number; text: string };

/** One record of the tracer. */
export type RawRecord<Kind extends Body['kind'] = Body['kind']> = Readonly<
  Body & {
    kind: Kind;
    /** The virtual time since the start of the test. */
    ns: number;
    /** One incarnation of a server, a clerk, or 0 for the tester. */
    owner: number;
    /** The RPC that the goroutine has last made or handled, or 0. */
    call?: number;
  }
>;

/** The records of a run up to its failure. */
export interface RawTrace {
  readonly records: RawRecord[];
  /** True if the records end before the run does. */
  readonly isTruncated: boolean;
}

const RECORD_START = '\u001E{"kind":"';
const TRUNCATED = `${RECORD_START}truncated"`;

/** Matches the runtime's line at the failure of a test. */
export const FAILURE: RegExp = /\nfaultlab: (failed after|stopped) /;

/** Each process has a budget of its own, so this limits the records of all before the run's end. */
const MAX_RECORDS = 400_000;

/** The kinds of record that a gap leaves out. See ../tracer/budget.go. */
const DETAIL = /^(call|route|handle|reply|return|save|apply|print|gap)$/;

/**
 * Returns the records in a traced test's output. What follows the failure is only cleanup. Once one
 * process has spent its budget, the details of all are left out, and a record `gap` says so.
 * @param endFromNs the time at which such a gap ends
 */
export function parseRawTrace(
  output: Buffer,
  outcome: TestOutcome,
  endFromNs: number = Infinity,
): RawTrace {
  // Each record is decoded on its own, because a slice of one string would keep all of it alive.
  const bytes = output.toString('latin1');
  // The other servers continue for seconds before the tester misses one that has died.
  const failure = bytes.search(outcome.deadServer === undefined ? FAILURE : SERVER_DEATH);
  const end = failure === -1 ? bytes.length : failure;
  const records: RawRecord[] = [];
  const stacks = new Map<string, unknown>();
  let hasGap = false;
  let prints = 0;
  for (let start = bytes.indexOf(RECORD_START), next; start !== -1 && start < end; start = next) {
    next = bytes.indexOf(RECORD_START, start + 1);
    const [lineEnd, stop] = [bytes.indexOf('\n', start), next === -1 ? end : Math.min(next, end)];
    const isCut = lineEnd === -1 || lineEnd >= stop || bytes.startsWith(TRUNCATED, start);
    if (isCut) return { records, isTruncated: true };
    const record = JSON.parse(output.toString('utf8', start + 1, lineEnd)) as RawRecord;
    const { kind, ns } = record;
    if (ns >= endFromNs && kind === 'gap') return { records, isTruncated: true };
    if (ns < endFromNs && !hasGap && (kind === 'gap' || records.length - prints === MAX_RECORDS)) {
      if (endFromNs === Infinity) return { records, isTruncated: true };
      records.push({ kind: 'gap', ns, owner: 0, untilNs: endFromNs });
      hasGap = true;
    }
    if (hasGap && ns < endFromNs && DETAIL.test(kind)) continue;
    const rest = (size: number): string =>
      output.toString('utf8', lineEnd + 1, Math.min(stop, lineEnd + 1 + size));
    if (record.kind === 'print') Object.assign(record, { text: rest(record.size) });
    if (record.kind === 'code') Object.assign(record, { steps: rest(Infinity) });
    if (kind === 'print') prints++;
    shareStacks(record, stacks);
    records.push(record);
  }
  return { records, isTruncated: false };
}

/** Replaces a record's stacks with equal ones of earlier records. They are most of its size. */
function shareStacks(record: RawRecord, known: Map<string, unknown>): void {
  const changes = record.kind === 'fields' ? record.changes.map(({ site }) => site) : [];
  for (const holder of ['site' in record ? record.site : record, ...changes]) {
    if (holder === null || !('stack' in holder)) continue;
    const key = holder.stack.join();
    if (known.has(key)) Object.assign(holder, { stack: known.get(key) });
    else known.set(key, holder.stack);
  }
}

/**
 * Returns the calls of a stack that are in the student's code, innermost first.
 * @param module the import path of the labs
 */
export function studentFrames(stack: readonly string[], module: string): Frame[] {
  return stack.flatMap((call) => {
    const {
      function: name,
      file,
      line,
    } = parsedCalls.getOrInsertComputed(call, () => parseCall(call));
    if (!file.startsWith(`${module}/`)) return [];
    return [{ function: name, file: file.slice(module.length + 1), line }].filter(isStudentFrame);
  });
}

/** A trace has millions of calls in its stacks, but only hundreds of different ones. */
const parsedCalls = new Map<string, Frame>();

/** The file is empty for a call that the compiler or the tracer has added. */
function parseCall(call: string): Frame {
  const [, name = '', file = '', line] = /^(\S+) (.*):(\d+)$/.exec(call) ?? [];
  const isAdded = /(go|defer)wrap|faultlab\/tracer/.test(name);
  return { function: shortFunctionName(name), file: isAdded ? '' : file, line: Number(line) };
}

/** Converts the tester's name of a server to Faultlab's, such as `s1` or `g100.s1`. */
export function nodeName(server: ServerName): string {
  return String(server)
    .replace(/^(server-0-)?(\d+)$/, 's$2')
    .replace(/^server-(\d+)-(\d+)$/, 'g$1.s$2')
    .replace(/^(ctrler|master)(\d+)$/, '$1.s$2');
}

/** Returns the Raft group of a node: `g100` for `g100.s1`, and an empty string for `s1`. */
export function groupOf(node: string): string {
  return node.slice(0, Math.max(0, node.indexOf('.')));
}
