/** Lists what the test itself did, as opposed to the nodes that it tests. */
import { TEST_STEPS } from '../../../framework/definitions/define/revealed.ts';
import { recordText } from './fault-text.ts';
import type { CodeTarget } from './recorded-code.ts';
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

/**
 * Returns the steps that the test has described in its own words, the tester's lines of code, the
 * faults and operations that the test started, and its failure.
 */
export function testSteps({ data, lanes, code, faults, violation }: RunModel): TestStep[] {
  const tester = lanes.find(({ part }) => part === 'tester')?.id;
  const described = data.revealed.filter(({ view }) => view === TEST_STEPS);
  const steps = withCounts(
    described.map(({ event, timeUs, change }) => ({
      event,
      timeUs,
      text: String(change),
      values: '',
    })),
  );
  const describedCount = steps.length;
  const describedUs = new Set(described.map(({ timeUs }) => timeUs));
  for (const { event } of code.events.filter(({ node }) => node === tester)) {
    for (const step of new Map(code.why.linesAt(event).map((one) => [one.site, one])).values()) {
      const { site: place } = step;
      // The line of a wait is already listed at the time at which the wait started.
      if (place.kind === 'resume') continue;
      const text = code.linesOf(place.file)[place.line - 1]?.trim() ?? place.text;
      const { timeUs } = step.event.record;
      steps.push({ event, place, timeUs, text, values: code.why.textOf(step) });
    }
  }
  const hasCode = steps.length > describedCount;
  for (let i = 0; i < data.length; i++) {
    const [kind, node] = [data.kindAt(i), data.string(data.node[i]!)];
    if (!TEST_KINDS.has(kind) && (hasCode || node !== tester || !TESTER_KINDS.has(kind))) continue;
    const record = data.record(i);
    // The test's own words replace the cuts with which it disconnects a server.
    if (describedUs.has(record.timeUs) && /^cut \S+ off #/.test(record.label)) continue;
    const text = `${node} ${recordText(faults, record)}`.trim();
    steps.push({ event: record.event, timeUs: record.timeUs, text, values: '' });
  }
  if (violation !== undefined) {
    const { event, timeUs } = data.record(violation);
    steps.push({ event, timeUs, text: `✗ ${data.about.result.reason}`, values: '' });
  }
  return steps.toSorted((a, b) => a.event - b.event);
}

/** Merges consecutive steps with the same text, such as those that start 50 commands. */
function withCounts(steps: readonly TestStep[]): TestStep[] {
  const firsts = [...steps.keys()].filter((i) => steps[i]!.text !== steps[i - 1]?.text);
  return firsts.map((first, i) => {
    const count = (firsts[i + 1] ?? steps.length) - first;
    return { ...steps[first]!, values: count === 1 ? '' : `${count} times` };
  });
}
