/** Runs the program in tools/go/testing/recorded with and without instrumentation. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import type { Dependencies, CodeSite } from '../../../framework/definitions/recording/recording.ts';
import { findToolchain, NATIVE_TARGET, runGo } from '../build/node-toolchain.ts';
import { hasGo, withFiles } from '../testing/node-solutions.ts';
import { instrumentForRecording } from './node-instrument.ts';
import { StepOutput, StepReader } from './step-reader.ts';

const root = path.join(import.meta.dirname, '../testing/recorded');
const names = ['behaviour.go', 'flows.go'];
const sources = new Map(names.map((name) => [name, readFileSync(path.join(root, name), 'utf8')]));

const MAIN = `package main
import ("fmt"; "runtime"; "lab/faultlab/recorder")
func main() {
  runtime.GOMAXPROCS(1)
  var all []byte
  recorder.IsOn = func() bool { return true }
  recorder.Write = func(lines []byte) { all = append(all, lines...) }
  defer func() { fmt.Printf("%v\\f%s", recover(), all) }()
  behaviour()
  flows()
}`;

/** Returns what the program prints, and the recorder's lines. */
async function run(files: Iterable<[string, string]>): Promise<string[]> {
  const own = { 'go.mod': 'module lab\n\ngo 1.22\n', 'main.go': MAIN };
  const folder = withFiles(root, { ...Object.fromEntries(files), ...own });
  const variables = { ...NATIVE_TARGET, GODEBUG: 'asyncpreemptoff=1' };
  return (await runGo(['run', '-trimpath', '.'], folder, variables)).stdout.split('\f');
}

describe.skipIf(!hasGo)('an instrumented Go program', () => {
  const steps: (Dependencies & CodeSite & { values: string[] })[] = [];
  const outputs: string[] = [];
  const stepAt = (code: string): Dependencies => steps.find(({ text }) => text === code)!;

  beforeAll(async () => {
    const toolchain = await findToolchain(root);
    const built = await instrumentForRecording({ name: 'lab', root }, sources, names, toolchain);
    const [plain] = await run([...built.sources, ...sources]);
    const [output, lines] = await run(built.sources);
    outputs.push(plain!, output!);
    const log: StepOutput['log'] = {
      add: ([site, ...values], links) =>
        void steps.push({ ...built.code.sites[site]!, ...links!, values }),
    };
    new StepReader(built.code, new StepOutput(log)).read(lines!);
  });

  test('prints the same as the original', () => {
    expect(outputs[0]).toMatch(/^0 5 \[1 9\] true\n[^]*index out of range \[2\]/);
    expect(outputs[1]).toBe(outputs[0]);
  });

  const lines = sources.get('flows.go')!.split('\n');
  const flows = lines.flatMap((text, i) => {
    const [, name, mark] = / \/\/ (.+) from (\w+)$/.exec(text) ?? [];
    return name === undefined ? [] : [{ name, mark, line: i + 1 }];
  });
  test.each(flows)('reads $name from $mark', ({ name, mark, line }) => {
    const { from } = steps
      .flatMap((step) => (step.file === 1 && step.line === line ? step.reads : []))
      .find((read) => read.name === name)!;
    const source = steps.find(({ id }) => id === from);
    expect(source === undefined ? 'nowhere' : lines[source.line - 1]!.split('// ')[1]).toBe(mark);
  });

  test('records a variable as the statement loads it, after the calls', () => {
    expect(stepAt('a, b := s.count, s.next()').reads).toContainEqual(
      expect.objectContaining({ name: 's.count', value: '1' }),
    );
  });

  test('records each value of a return', () => {
    expect(stepAt('return len(s.log) - 1, true').results).toEqual([expect.any(String), 'true']);
  });

  test('names the constants of a plain int', () => {
    const write = { name: 's.role', field: 'role', old: 'Follower', value: 'Leader' };
    expect(stepAt('s.role = role').writes).toEqual([write]);
  });

  test('records the field and the keys of an element, and the kind of a value', () => {
    expect(stepAt('use(s.data["x"])').reads).toMatchObject([{ field: 'data', keys: ['"x"'] }]);
    expect(stepAt('rest := s.log[1:]').writes).toMatchObject([{ kind: 'list' }]);
  });

  test('gives a negated condition the result of its whole text', () => {
    expect(steps.find(({ text }) => text === '!ok')!.values).toEqual(['true']);
  });

  test('names a write through a pointer after the field that it changes', () => {
    expect(stepAt('*role = 0').writes[0]!.name).toBe('s.role');
  });

  test('tells long strings with equal ends apart', () => {
    const { old, value } = stepAt('s.notes += "again; "').writes[0]!;
    expect(`${old} -> ${value}`).toMatch(/\(140 bytes\) -> .*\(147 bytes\)/);
  });

  test('ends with the statement that panics, and the values that it had read', () => {
    const reads = [{ name: 'missing', value: '2' }];
    expect(steps.at(-1)).toMatchObject({ text: 'use(s.log[missing])', reads });
  });
});
