/** Saves the trace of a failed run of the course's tests, and reads it for `view` and `replay`. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { z } from 'zod';
import { upgradedTrace } from '../../../framework/explain/trace/stored-trace.ts';
import type { SeedOutcome } from '../../go/course/node-test-runner.ts';
import type { CourseTest } from '../../go/course/node-test-suite.ts';
import type { TracedRun } from '../../go/course/trace/node-trace-run.ts';
import type { View } from '../../../framework/pack/view.ts';
import {
  NO_RECORDING,
  type Recording,
} from '../../../framework/definitions/recording/recording.ts';
import { parseJson, validate } from '../../../framework/definitions/files/json-file.ts';
import { readText } from '../../../framework/common/node-read-text.ts';
import { parseTrace } from '../../../framework/definitions/files/trace-file.ts';
import type { RunResult } from '../../../framework/definitions/judge/result.ts';
import type { JobReport } from '../../../framework/harness/job/job.ts';
import { withKinds } from './earlier-recording.ts';
import { RAFT_NAMES } from '../../../raft/checking/rpc-names.ts';
import { writeFile } from '../../../framework/common/node-write-file.ts';
import { trySaving } from '../../../framework/report/store/node-file-errors.ts';
import { prepareFolder, writeTrace } from '../../../framework/report/store/node-output-folder.ts';
import { Trace } from '../../../sim/index.ts';
import { hashSources } from '../../go/build/node-build-inputs.ts';
import { findModule, findRoots, type LabModule } from '../../go/build/node-module.ts';

/** A saved run of one of the course's tests, in the form of a run of the simulator. */
export interface SavedTestRun {
  readonly report: JobReport;
  loadViews(): Promise<readonly View[]>;
  readonly remarks: readonly string[];
  /** The facts with which the run can be repeated. */
  readonly origin: Pick<TestFile, 'folder' | 'test' | 'seed' | 'code' | 'traced'>;
}

/** The file that holds everything but the trace. It marks a folder as that of a course test. */
export const TEST_FILE = 'test.json';

/** The file with the recorded code. Runs that were saved before version 0.5.0 have none. */
const RECORDING_FILE = 'recording.json';

const count = z.int().min(0);
const testFile = z.object({
  format: z.literal(1),
  /** The folder of the test's package. */
  folder: z.string(),
  test: z.string(),
  seed: z.string(),
  check: z.string(),
  reason: z.string(),
  /** The event that first broke an invariant or linearizability, or else the last event. */
  event: count,
  class: z.enum(['liveness', 'performance']).optional(),
  /** True if the solution has panicked or exited. */
  isCrash: z.boolean().optional(),
  subject: z
    .record(
      z.string(),
      z.union([z.string(), z.number(), z.array(z.union([z.string(), z.number()])).readonly()]),
    )
    .optional(),
  advice: z.array(z.object({ check: z.string(), message: z.string(), timeUs: count })).optional(),
  simMs: count,
  digest: z.string(),
  repro: z.string(),
  /** The solution's folder and the hash of its sources. Runs before 0.14.0 have neither. */
  code: z.object({ root: z.string(), hash: z.string() }).optional(),
  /** The settings and the digest of the run that was traced. Runs before 0.20.0 lack them. */
  traced: z
    .object({
      timeoutMs: z.number(),
      isStress: z.boolean(),
      /** The folder that `--tests` has named. */
      tests: z.string().optional(),
      digest: z.string().optional(),
      /** The event up to which the recording has all code, unless it lacks none. */
      completeUntil: count.optional(),
    })
    .optional(),
  remarks: z.array(z.string()),
  revealed: z.array(
    z.object({
      event: count,
      timeUs: count,
      view: z.string(),
      node: z.string(),
      change: z.unknown(),
    }),
  ),
});

type TestFile = z.output<typeof testFile>;

const recordingFile = z.object({
  files: z.array(z.object({ path: z.string(), text: z.string() })),
  sites: z.array(
    z.looseObject({
      kind: z.string(),
      file: count,
      line: count,
      within: z.string(),
      text: z.string(),
    }),
  ),
  events: z.array(z.looseObject({ event: count, steps: z.custom(Array.isArray) })),
});

/** The inputs of {@link saveTrace}. */
interface TracedFailure {
  readonly test: CourseTest;
  readonly module: LabModule;
  readonly outcome: SeedOutcome;
  readonly traced: TracedRun;
  readonly reason: string;
  readonly repro: string;
  /** The folder that `--tests` has named. */
  readonly tests?: string | undefined;
}

/** Saves a traced run, and returns it in the form of a run of the simulator. */
export function saveTrace(
  folder: string,
  failure: TracedFailure,
): Pick<JobReport, 'result' | 'trace' | 'focus'> & { readonly isSaved: boolean } {
  const { test, module, outcome, traced, reason, repro, tests } = failure;
  const { trace, revealed, remarks, facts, recording, run, completeUntil } = traced;
  const { seed, digest = '' } = outcome;
  const last = trace.length === 0 ? undefined : trace.at(trace.length - 1);
  const content: TestFile = {
    format: 1,
    folder: test.folder,
    test: test.name,
    seed,
    check: facts.broken?.rule ?? "the course's test passes",
    reason,
    event: facts.event ?? last?.event ?? 0,
    class: facts.class,
    isCrash: facts.isCrash,
    subject: facts.subject,
    advice: [...traced.advice],
    simMs: outcome.virtualMs ?? Math.ceil((last?.timeUs ?? 0) / 1000),
    digest,
    repro,
    code: { root: module.root, hash: hashSources(module) },
    traced: {
      timeoutMs: run.timeoutMs,
      isStress: run.isStress,
      tests: tests && path.resolve(tests),
      digest: run.digest,
      completeUntil,
    },
    remarks: [...remarks],
    revealed: [...revealed],
  };
  const isSaved = trySaving(folder, () => {
    prepareFolder(folder);
    writeTrace(folder, { scenario: test.name, seed }, trace);
    writeFile(path.join(folder, RECORDING_FILE), recordingText(recording));
    writeFile(path.join(folder, TEST_FILE), JSON.stringify(content));
  });
  const focus = focusOf(test.folder);
  return { result: resultOf(content, trace), trace: trace.toColumns(), focus, isSaved };
}

/** @throws FileError if the folder's test file is damaged */
export function readTestFile(folder: string): TestFile {
  const file = path.join(folder, TEST_FILE);
  return validate(testFile, parseJson(readText(file), file), file);
}

/**
 * Reads a folder that {@link saveTrace} has written.
 * @throws FileError if the files are damaged
 */
export function readTrace(folder: string): SavedTestRun {
  const [saved, traceFile] = [readTestFile(folder), path.join(folder, 'trace.ndjson')];
  const trace = new Trace();
  const { records } = parseTrace(readText(traceFile), traceFile);
  for (const record of upgradedTrace(records, 'course')) trace.record(record);
  const report: JobReport = {
    plan: undefined,
    result: resultOf(saved, trace),
    trace: trace.toColumns(),
    recording: readRecording(path.join(folder, RECORDING_FILE)),
    focus: focusOf(saved.folder),
    picture: { revealed: saved.revealed, checked: [] },
    unmatchedOverrides: 0,
    idleFaults: [],
    history: [],
    fates: [],
    outputs: [],
    spans: [],
  };
  return {
    report,
    loadViews: async () =>
      (await viewsOf(saved.folder)).map((view) => withFittingLabels(view, trace)),
    remarks: saved.remarks,
    origin: saved,
  };
}

/** Returns true if a saved recording has all the code of some events that can be recorded. */
export function hasSavedCode(
  { report, origin }: SavedTestRun,
  first: number,
  last: number,
): boolean {
  const { sites, events, droppedUntil } = report.recording ?? NO_RECORDING;
  const completeUntil = origin.traced ? origin.traced.completeUntil : droppedUntil && 0;
  // The code of lab 1 is never recorded.
  if (sites.length === 0 || last <= (completeUntil ?? Infinity)) return true;
  return first > (droppedUntil ?? 0) && last <= (events.at(-1)?.event ?? 0);
}

/** Returns true if a solution differs from the one that a saved test ran. */
export function hasChanged({ root, hash }: NonNullable<TestFile['code']>): boolean {
  // A run may have been copied to a machine that does not have the solution.
  return existsSync(root) && findRoots(root).length === 1 && hashSources(findModule(root)) !== hash;
}

/** Returns JSON with one line per event, because `readText` limits the length of a line. */
function* recordingText({ events, ...rest }: Recording): Iterable<string> {
  yield `${JSON.stringify({ hasKinds: true, ...rest }).slice(0, -1)},"events":[\n`;
  for (const [i, event] of events.entries())
    yield `${i === 0 ? '' : ',\n'}${JSON.stringify(event)}`;
  yield ']}';
}

function readRecording(file: string): Recording | undefined {
  if (!existsSync(file)) return undefined;
  const recording = parseJson(readText(file), file);
  validate(recordingFile, recording, file);
  const { hasKinds, ...stored } = recording as Recording & { readonly hasKinds?: boolean };
  return hasKinds === true ? stored : withKinds(stored);
}

function resultOf(saved: TestFile, trace: Trace): RunResult {
  const { test: scenario, seed, check, reason, event, simMs, digest, repro } = saved;
  const { records } = trace;
  const calls = records.filter(({ kind, label }) => kind === 'send' && !label.endsWith('.reply'));
  return {
    format: 1,
    ...{ scenario, seed, check, reason, event, simMs, digest, repro },
    ...{ class: saved.class, subject: saved.subject, advice: saved.advice },
    verdict: saved.isCrash === true ? 'crash' : 'violation',
    expected: 'pass',
    events: records.at(-1)?.event ?? 0,
    messages: calls.length,
    calls: calls.length,
    ...{ wallMs: 0, operations: 0, bytes: 0, latency: {}, activity: {}, probes: {} },
  };
}

/** The timeline of a service leaves out the Raft below it. Part 4A has no other layer to show. */
function focusOf(folder: string): JobReport['focus'] {
  return /^(raft|mr$|kvraft1\/rsm)/.test(folder)
    ? {}
    : { lowerLayerNames: RAFT_NAMES, lowerLayer: 'Raft', relatedFields: ['shard'] };
}

/** Returns Raft's views. Its cluster diagram shows only one group, and no clients. */
async function viewsOf(folder: string): Promise<readonly View[]> {
  if (folder.startsWith('kvsrv') || folder === 'mr') return [];
  const { views = [] } = (await import('../../../scenarios/lab3-raft/pack.ts')).lab3;
  return folder.startsWith('raft') ? views : views.filter(({ kind }) => kind !== 'cluster');
}

/** The fields of the paper that the label of each type of message needs. */
const LABELLED_FIELDS: Readonly<Record<string, readonly string[]>> = {
  'RequestVote.reply': ['voteGranted'],
  AppendEntries: ['prevLogIndex', 'entries'],
  'AppendEntries.reply': ['success'],
  InstallSnapshot: ['lastIncludedIndex'],
};

/** Removes the labels and the count of votes that would be wrong, because a field is unknown. */
function withFittingLabels(view: View, trace: Trace): View {
  const fits = (type: string): boolean => {
    const sent = trace.records.find(({ kind, label }) => kind === 'send' && label === type);
    const fields = sent === undefined ? [] : (LABELLED_FIELDS[type] ?? []);
    return fields.every((field) => Object.hasOwn(sent!.payload ?? {}, field));
  };
  if (view.kind === 'cluster' && !fits('RequestVote.reply')) {
    return { ...view, panels: view.panels?.filter(({ kind }) => kind !== 'quorum') ?? [] };
  }
  if (view.kind !== 'messages') return view;
  const words = Object.entries(view.words).filter(([type]) => fits(type));
  return { ...view, words: Object.fromEntries(words) };
}
