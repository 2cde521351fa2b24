import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { watchRaft } from '../../../scenarios/lab3-raft/node-go-watch.ts';
import { findModule } from '../../build/node-module.ts';
import { edited, hasGo, tracedModule } from '../../testing/node-solutions.ts';
import { readTestSuite } from '../node-test-suite.ts';
import { RunTracer, type TracedRun } from './node-trace-run.ts';

const LABRPC = 'labrpc/labrpc.go';
const RAFT = 'raft1/raft.go';

async function traceFirstTest(module: string, isRepeated = false): Promise<TracedRun | undefined> {
  const suite = readTestSuite(findModule(module));
  const tracer = new RunTracer(suite, watchRaft);
  tracer.maxRecords = 10_000;
  const ended = new AbortController();
  onTestFinished(() => {
    ended.abort();
    tracer.close();
  });
  const settings = { test: suite.tests[0]!, seed: '1', timeoutMs: 120_000, isStress: false };
  const earlier = isRepeated ? await tracer.outline(settings, undefined, ended.signal) : undefined;
  return await tracer.trace(settings, earlier?.outcome, ended.signal);
}

describe.skipIf(!hasGo || process.platform === 'win32')('tracing', { timeout: 300_000 }, () => {
  test('accepts a labrpc whose Call and request have been extended', async () => {
    const module = [
      [LABRPC, 'given interface{}, reply interface{})', 'given, reply any, label string)'],
      [LABRPC, 'type reqMsg struct {', 'type reqMsg struct {\n\tlabel string'],
      [LABRPC, 'reqMsg{}', 'reqMsg{label: label}'],
      [RAFT, '&Reply{})', '&Reply{}, "heartbeat")'],
    ].reduce((folder, [file, from, to]) => edited(folder, file!, from!, to!), tracedModule());
    const { trace } = (await traceFirstTest(module))!;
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
    const { facts, remarks } = (await traceFirstTest(module, true))!;

    expect(remarks[0]).toMatch(/too long/);
    expect(facts).toMatchObject({ isCrash: true, starts: [{ remark: 'fails here' }] });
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
    const { traced } = (await tracer.outline(settings, undefined, new AbortController().signal))!;

    const lines = traced.trace.records.filter(({ text }) => text === 'first' || text === 'second');
    expect(lines.map(({ node }) => node)).toEqual(['c0', 'c1']);
  });

  test('can record only the last RPCs', async () => {
    const suite = readTestSuite(findModule(tracedModule()));
    const tracer = new RunTracer(suite, watchRaft);
    onTestFinished(() => tracer.close());
    const settings = { test: suite.tests[0]!, seed: '1', timeoutMs: 120_000, isStress: false };
    const lines = await tracer.lastRpcs(settings, undefined, new AbortController().signal);
    expect(lines.join('\n')).toMatch(/^ {2}\d+ x Ping on s\d: ok=true$/im);
  });

  test('names the part of labrpc that does not fit, and says when --tests helps', async () => {
    const module = edited(tracedModule(), LABRPC, 'interface{}) bool {', 'interface{}) any {');
    await expect(traceFirstTest(module)).rejects.toThrow(
      /the signature of Call differs.* If your code also compiles with the course's labrpc, /,
    );
  });

  test('stops a run after two minutes, and does not try again without the recorder', async () => {
    const realTimeout = AbortSignal.timeout.bind(AbortSignal);
    const timeout = vi.spyOn(AbortSignal, 'timeout').mockImplementation(() => realTimeout(50));
    onTestFinished(() => timeout.mockRestore());
    // This system call waits in real time, so the run outlasts the shortened limit on any machine.
    const wait = 'syscall.Select(0, nil, nil, nil, &syscall.Timeval{Sec: 10})';
    const print = 'os.Stdout.WriteString("a line';
    const slow = edited(tracedModule(), RAFT, print, `${wait}; ${print}`);
    await expect(traceFirstTest(edited(slow, RAFT, '"os"', '"os"; "syscall"'))).rejects.toThrow(
      "repeating the run with Faultlab's hooks took over 120 s",
    );
    expect(timeout.mock.calls).toEqual([[120_000]]);
  });
});
