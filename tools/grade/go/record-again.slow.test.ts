import { appendFileSync } from 'node:fs';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { assignedChanges } from '../../../framework/explain/state/traced-changes.ts';
import { findModule } from '../../go/build/node-module.ts';
import { readTestSuite } from '../../go/course/node-test-suite.ts';
import { RunTracer } from '../../go/course/trace/node-trace-run.ts';
import { edited, hasGo, tracedModule } from '../../go/testing/node-solutions.ts';
import { temporaryFolder } from '../../go/testing/node-temporary.ts';
import type { Recording } from '../../../framework/definitions/recording/recording.ts';
import { eventLines } from '../../../framework/report/text/event.ts';
import { watchRaft } from '../../../scenarios/lab3-raft/node-go-watch.ts';
import { Streams, Trace } from '../../../sim/index.ts';
import { recordAgain } from './record-again.ts';
import { hasSavedCode, readTrace, saveTrace, type SavedTestRun } from './saved-trace.ts';

const RAFT = 'raft1/raft.go';
const { signal } = new AbortController();

/** Saves a test whose recording has only a few of its RPCs. Each RPC has code with its number. */
async function savedLongTest(): Promise<SavedTestRun> {
  // The ticker runs code that leaves no other record, so each window of code has other events.
  const ticker = 'go func() { for { time.Sleep(7 * time.Millisecond); rf.ticks++ } }()';
  const root = [
    ['\tlast    int\n', '\tlast, sent, ticks, replies int\n'],
    ['time.Sleep(500 * time.Millisecond)', 'time.Sleep(10 * time.Millisecond); rf.sent++'],
    ['&Reply{})\n', '&Reply{})\n\t\t\trf.replies++\n'],
    ['\treturn rf\n', `\t${ticker}\n\treturn rf\n`],
  ].reduce((folder, [from, to]) => edited(folder, RAFT, from!, to!), tracedModule());
  const suite = readTestSuite(findModule(root));
  const tracer = new RunTracer(suite, watchRaft);
  tracer.codeBytes = { usual: 2000, wrongValue: 2000 };
  onTestFinished(() => tracer.close());
  const settings = { test: suite.tests[0]!, seed: '1', timeoutMs: 120_000, isStress: false };
  const outcome = (await tracer.outline(settings, signal, (_, own) => own))!;
  const traced = (await tracer.trace(settings, outcome, signal))!;
  const folder = temporaryFolder();
  const failure = { ...settings, traced, module: suite.module, reason: '', repro: '' };
  saveTrace(folder, { ...failure, outcome: { ...outcome, seed: '1' } });
  return readTrace(folder);
}

test.skipIf(!hasGo || process.platform === 'win32')(
  'records the code of any event of a test that is longer than its recording',
  { timeout: 300_000 },
  async () => {
    const saved = await savedLongTest();
    const trace = Trace.from(saved.report.trace);
    const ask = (first: number, last: number, name?: string, run = saved): Promise<unknown> =>
      recordAgain(run, { first, last, lastAsked: last, name }, signal);
    const random = new Streams('1').stream('questions');
    const kinds = { send: 'sent', message: 'heard[args.From]', answer: 'replies' };
    for (const [kind, field] of [...Object.entries(kinds), ...Object.entries(kinds)]) {
      const unsaved = trace.records.filter(
        (one) => one.kind === kind && one.label.startsWith('Ping') && one.timeUs < 1.5e6,
      );
      const { event, n = 0 } = random.pick(
        unsaved.filter((one) => one.n! > 20 && (kind !== 'send' || one.label === 'Ping')),
      );
      const recording = (await ask(event - 10, event)) as Recording;
      const lines = eventLines(trace, event, event, 200, { recording });

      expect(hasSavedCode(saved, event, event)).toBe(false);
      expect(lines.find((line) => line.includes(`rf.${field}++`))).toContain(`${n} -> ${n + 1}`);
    }

    const ticks = assignedChanges((await ask(1, Infinity, 'ticks')) as Recording, ['ticks'], false);
    const ofOne = ticks.filter(({ node }) => node === 's2');
    expect(ofOne.map((one) => one.describe(9).value)).toEqual(ofOne.map((_, i) => `${i + 1}`));
    expect(Math.round(ofOne[99]!.laterUs! / 1e4)).toBe(70);

    const { origin } = saved;
    const other = { ...saved, origin: { ...origin, traced: { ...origin.traced!, digest: '0' } } };
    expect(await ask(200, 210, undefined, other)).toMatch(/^the run was different/);
    appendFileSync(path.join(origin.code!.root, RAFT), '\n');
    expect(await ask(200, 210)).toBe('your code has changed');
  },
);
