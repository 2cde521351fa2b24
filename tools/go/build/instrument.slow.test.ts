import { describe, expect, test } from 'vitest';
import { loopsIn } from '../testing/node-loop-finder.ts';
import { hasGo } from '../testing/node-solutions.ts';
import { instrument, type SourceRole } from './instrument.ts';

/** Instruments the body of a function, and returns it with each hook as `<Name>`. */
function hooksIn(body: string, role: SourceRole = 'solution', name: string = 'f'): string {
  const source = `package p\nfunc ${name}() {\n${body}\n}`;
  const result = instrument(source, loopsIn(source), role);
  const lines = result.replaceAll(/faultlabRuntime\.Faultlab(\w+)\(\);/g, '<$1>').split('\n');
  return lines.slice(2, -1).join('\n');
}

describe.skipIf(!hasGo)('instrument', () => {
  test.each([
    'for {<Spin>}',
    'for !rf.killed() {<Spin> x() }',
    'for i := 0; ; i++ {<Spin>}',
    'for i > 0 && log[i-1].Term == log[p].Term {<Spin> i-- }; return E{Term: 1}',
    'for x != []int{1}[0] {<Spin>}',
    'for i := 0; i < n; i++ {<Count>}',
    'for _, x := range []struct{ a int }{{1}} {<Count> for {<Spin>} }',
    'if !ok { <Yield>runtime.Gosched() }',
    'for _, x := range []int{1, 2} {<Count>}',
    'for range n {<Count>}',
    'for k, v := range rf.entries() {<Count>}',
    '// for {\ns := "for {"',
    '<MaybePreempt>rf.logMu.Lock()',
    'go func() { <MaybePreempt>rf.mu.RLock(); x() }()',
    'if rf.mu.Lock(); ok {}',
    'defer rf.mu.Lock()',
  ])('instruments a solution as %s', (expected) => {
    expect(hooksIn(expected.replaceAll(/<[A-Z]\w+>/g, ''))).toBe(expected);
  });

  test.each([
    '<Tick>cfg.mu.Lock()',
    'for atomic.LoadInt32(&done) == 0 {<Pace>}',
    'for true {<Pace>\nselect {\ncase <-done:\n}}',
    'for true {<Pace>\nerr := ts.PutJson(ck)\n}',
    '<Settle>cfg.endnames[i][j] = randstring(20)',
  ])('instruments the tester as %s', (expected) => {
    expect(hooksIn(expected.replaceAll(/<[A-Z]\w+>/g, ''), 'tester')).toBe(expected);
  });

  test('leaves logging helpers alone, but not the functions of the Raft log', () => {
    expect(hooksIn('mu.Lock()', 'solution', 'DPrintf')).toBe('mu.Lock()');
    expect(hooksIn('mu.Lock()', 'solution', 'appendLog')).toBe('<MaybePreempt>mu.Lock()');
  });

  test('a goto gets the hook of a loop', () => {
    expect(hooksIn('if !ok { goto retry }')).toBe('if !ok { { <Spin> goto retry } }');
    expect(hooksIn('goto zurück; goto 再')).toBe('{ <Spin> goto zurück }; { <Spin> goto 再 }');
  });

  test.each([
    'func f() {<>\nfor range x {<>}\n}',
    'func g() struct{ a int } {\n}',
    'func f() {<>\nfor _, x := range []struct {\na int\n}{\n{1},\n} {<>\n}\n}',
    'func f() {<>\nfor _, c := range []chan int{a, b} {<>\n}\n}',
    'func f() {<>\nfor _, n := range []int{1, 2} {<>\n}\nswitch {\n}\n}',
    'func f() {<>\nfunction(1)\nselect {\n}\n}',
  ])("marks the functions and loops of a test's own code as %j", (expected) => {
    const source = `package p\n${expected.replaceAll('<>', '')}`;
    const result = instrument(source, loopsIn(source), 'tester', true);
    const marked = result.replaceAll('faultlabRuntime.FaultlabScriptRuns();', '<>');

    expect(marked.slice(marked.indexOf('\n') + 1)).toBe(expected);
  });
});
