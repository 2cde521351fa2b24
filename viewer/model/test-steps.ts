/** Lists what the test itself did, as opposed to the nodes that it tests. */
import { codeLines } from '../../harness/explain/code-lines.ts';
import { valuesText } from '../../report/trace/code-words.ts';
import { recordText } from './fault-text.ts';
import type { CodeTarget } from './field-changes.ts';
import type { RunModel } from './run-model.ts';

export interface TestStep extends CodeTarget {
  readonly timeUs: number;
  readonly text: string;
  readonly values: string;
}

/** The kinds of trace record that are steps of the test on any node. */
const TEST_KINDS: ReadonlySet<string> = new Set([
  'fault',
  'heal',
  'crash',
  'restart',
  'invocation',
]);
/** The kinds of trace record that are steps of the test on the tester's own node. */
const TESTER_KINDS: ReadonlySet<string> = new Set(['log', 'probe', 'send']);

/** Returns the tester's lines of code, and the faults and operations that the test started. */
export function testSteps({ data, lanes, code, faults }: RunModel): TestStep[] {
  const tester = lanes.find(({ part }) => part === 'tester')?.id;
  const steps: TestStep[] = [];
  for (const { event, steps: own } of code.events.filter(({ node }) => node === tester)) {
    const timeUs = data.timeUs[data.firstOf(event)] ?? 0;
    for (const line of codeLines(code.recording, own)) {
      // The line of a wait is already listed at the time at which the wait started.
      if (line.results.every(({ site }) => site.kind === 'resume')) continue;
      const place = code.placeOf(line);
      steps.push({ event, place, timeUs, text: line.text, values: valuesText(line) });
    }
  }
  const hasCode = steps.length > 0;
  for (let i = 0; i < data.length; i++) {
    const [kind, node] = [data.kindAt(i), data.string(data.node[i]!)];
    if (!TEST_KINDS.has(kind) && (hasCode || node !== tester || !TESTER_KINDS.has(kind))) continue;
    const record = data.record(i);
    const text = `${node} ${recordText(faults, record)}`.trim();
    steps.push({ event: record.event, timeUs: record.timeUs, text, values: '' });
  }
  return steps.toSorted((a, b) => a.event - b.event);
}
