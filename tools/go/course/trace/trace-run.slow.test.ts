import { describe, expect, onTestFinished, test } from 'vitest';
import { watchRaft } from '../../../../scenarios/lab3-raft/node-go-watch.ts';
import { findModule } from '../../build/node-module.ts';
import { edited, hasGo, tracedModule } from '../../testing/node-solutions.ts';
import { readTestSuite } from '../node-test-suite.ts';
import type { TestOutcome } from '../test-output.ts';
import { RunTracer, type TracedRun } from './node-trace-run.ts';

const LABRPC = 'labrpc/labrpc.go';
const RAFT = 'raft1/raft.go';

async function traceFirstTest(
  module: string,
  isRepeated = false,
  maxCpuMs?: number,
): Promise<TracedRun & { outcome: TestOutcome | undefined }> {
  const suite = readTestSuite(findModule(module));
  const tracer = new RunTracer(suite, watchRaft);
  tracer.traceBytes = 200_000;
  if (maxCpuMs !== undefined) tracer.maxCpuMs = maxCpuMs;
  const ended = new AbortController();
  onTestFinished(() => {
    ended.abort();
    tracer.close();
  });
  const settings = { test: suite.tests[0]!, seed: '1', timeoutMs: 120_000, isStress: false };
  const outcome = isRepeated
    ? await tracer.outline(settings, ended.signal, (_, own) => own)
    : undefined;
  return { ...(await tracer.trace(settings, outcome, ended.signal))!, outcome };
}

describe.skipIf(!hasGo || process.platform === 'win32')('tracing', { timeout: 300_000 }, () => {
  test('accepts a labrpc whose Call and request have been extended', async () => {
    const module = [
      [LABRPC, 'given interface{}, reply interface{})', 'given, reply any, label string)'],
      [LABRPC, 'type reqMsg struct {', 'type reqMsg struct {\n\tlabel string'],
      [LABRPC, 'reqMsg{}', 'reqMsg{label: label}'],
      [RAFT, '&Reply{})', '&Reply{}, "heartbeat")'],
    ].reduce((folder, [file, from, to]) => edited(folder, file!, from!, to!), tracedModule());
    const { trace } = await traceFirstTest(module);
    const sent = trace.records.filter(({ kind }) => kind === 'send');
    expect(sent.slice(0, 2)).toMatchObject([
      { label: 'Ping', payload: { from: 0 } },
      { label: 'Ping.reply', payload: { ok: true } },
    ]);
  });

  test('records the code of a panic in a run that is too long for a trace', async () => {
    const flood = 'for i := 0; i < 10_000; i++ { rf.mu.Lock(); rf.last++; rf.mu.Unlock() }';
    const panic = `${flood}; time.Sleep(time.Second); rf.heard[len(rf.peers)] = 1`;
    const print = 'os.Stdout.WriteString("a line';
    const module = edited(tracedModule(), RAFT, print, `${panic}; ${print}`);
    const { facts, remarks } = await traceFirstTest(module, true);

    expect(remarks.at(-1)).toMatch(/too long/);
    expect(facts).toMatchObject({ isCrash: true, starts: [{ remark: 'ended the process' }] });
  });

  test('marks the line of the stack, even if it has no step of its own', async () => {
    const module = edited(
      tracedModule(),
      RAFT,
      'reply.Ok = true',
      'reply.Ok = true\nrf.mu.Unlock()\nrf.mu.Unlock()',
    );
    const { facts, outcome } = await traceFirstTest(module, true);
    const { line } = outcome!.stack.find(({ file }) => file === RAFT)!;

    expect(facts.starts).toMatchObject([{ line, remark: 'ended the process' }]);
  });

  test('names the clerks of an outline in the order of their first calls', async () => {
    const clerk = `type Clerk struct{ name string }
func (ck *Clerk) Get() { os.Stdout.WriteString(ck.name + "\\n") }`;
    const calls = '(&Clerk{"first"}).Get(); (&Clerk{"second"}).Get()';
    const module = [
      [RAFT, '\nfunc Make(', `\n${clerk}\nfunc Make(`],
      ['raft1/raft_test.go', 'time.Sleep(time.Second)', calls],
    ].reduce((folder, [file, from, to]) => edited(folder, file!, from!, to!), tracedModule());
    const suite = readTestSuite(findModule(module));
    const tracer = new RunTracer(suite, watchRaft);
    onTestFinished(() => tracer.close());
    const settings = { test: suite.tests[0]!, seed: '1', timeoutMs: 120_000, isStress: false };
    const all = await tracer.outline(settings, new AbortController().signal, (one) => [
      ...one.lines,
    ]);

    const lines = all!.filter(({ text }) => text === 'first' || text === 'second');
    expect(lines.map(({ node }) => node)).toEqual(['c0', 'c1']);
  });

  test('traces the start and the end of a flood of RPCs and prints', async () => {
    const module = [
      ['time.Sleep(500 * time.Millisecond)', 'time.Sleep(time.Millisecond)'],
      ['Debug = false', 'Debug = true'],
    ].reduce((folder, [from, to]) => edited(folder, RAFT, from!, to!), tracedModule());
    const { rpcs, isTruncated, remarks, violations } = await traceFirstTest(module, true);

    expect([rpcs[0]!.sentNs < 1e7, rpcs.at(-1)!.sentNs > 2.9e9, isTruncated]).toEqual([
      true,
      true,
      false,
    ]);
    expect(rpcs.length).toBeLessThan(600);
    expect(remarks.at(-1)).toMatch(/leaves out 0\.\d+ s to 2\.\d+ s/);
    expect(violations).toEqual([]);
  });

  test('loses no RPC or wrong step to printed lines', async () => {
    const flood = String.raw`for i := 0; i < 5000; i++ { os.Stdout.WriteString("pinged\n") }`;
    const module = edited(tracedModule(), RAFT, String.raw`DPrintf("pinged\n")`, flood);
    const { gap, facts, remarks } = await traceFirstTest(module);

    expect(gap).toBeUndefined();
    expect(facts.starts).toMatchObject([{ remark: 'took the step described above' }]);
    expect(remarks.at(-1)).toContain('only some of the printed lines');
  });

  test('gives up at its limit of CPU time, even if the goroutines keep switching', async () => {
    const loop = 'go func() { for { time.Sleep(1); _ = append([]int{}, make([]int, 1e6)...) } }()';
    const module = edited(tracedModule(), RAFT, '\treturn rf\n', `\t${loop}; return rf\n`);
    await expect(traceFirstTest(module, false, 100)).rejects.toThrow('over 0.1 s of CPU time');
  });

  test('names the part of labrpc that does not fit, and says when --tests helps', async () => {
    const module = edited(tracedModule(), LABRPC, 'interface{}) bool {', 'interface{}) any {');
    await expect(traceFirstTest(module)).rejects.toThrow(
      /the signature of Call differs.* If your code also compiles with the course's labrpc, /,
    );
  });

  test('records a wrong step next to a busy loop, and names the loop', async () => {
    const loop = 'go func() { for me == 0 { rf.mu.Lock(); rf.mu.Unlock() } }()';
    const module = edited(tracedModule(), RAFT, '\treturn rf\n', `\t${loop}; return rf\n`);
    const { facts, outcome } = await traceFirstTest(module, true);

    expect(facts.starts).toMatchObject([{ remark: 'took the step described above' }]);
    expect(outcome!.busyLoop).toMatchObject({ file: RAFT, line: 36 });
  });
});
