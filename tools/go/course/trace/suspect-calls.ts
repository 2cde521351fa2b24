/** Finds an earlier call of a clerk that has spoiled the result which the tester rejects. */
import type { Recording, Start } from '../../../../framework/definitions/recording/recording.ts';
import type { Subject } from '../../../../sim/index.ts';
import { describeCall, type ClerkCall } from './clerk-calls.ts';
import type { ConvertedTrace } from './convert-trace.ts';
import { findLastStep } from './find-step.ts';
import { fieldOf } from './rpcs.ts';

export interface SuspectCall {
  readonly findings: readonly string[];
  readonly starts: readonly Start[];
  readonly related: readonly number[];
  readonly subject?: Subject;
}

/** @param rejected the call whose result the tester has rejected */
export function suspectCall(
  traced: ConvertedTrace,
  rejected: ClerkCall,
  reason: string,
): SuspectCall | undefined {
  const keyOf = ({ rpcs }: ClerkCall): unknown => fieldOf(rpcs.at(-1)?.args, 'key');
  const earlier = traced.calls.filter(
    (call) =>
      (call.returned?.event ?? Infinity) <= (rejected.returned?.event ?? 0) &&
      keyOf(call) === keyOf(rejected),
  );
  return wrongAppend(traced.recording, earlier, reason);
}

/** Returns the step with which a call has returned to the tester. */
export function returnOf(recording: Recording, { returned, method }: ClerkCall): Start[] {
  const step = findLastStep(
    recording,
    ({ event }) => event === returned?.event,
    ({ kind, within }) => kind === 'return' && within === method,
  );
  return step === undefined ? [] : [{ step: step.id, remark: 'returned to the tester' }];
}

/** Finds the append whose value is missing from a result, or is in it twice. */
function wrongAppend(
  recording: Recording,
  calls: readonly ClerkCall[],
  reason: string,
): SuspectCall | undefined {
  const valueOf = ({ rpcs }: ClerkCall): unknown => fieldOf(rpcs[0]?.args, 'value');
  const call = calls.findLast((one) => miscount(valueOf(one), reason) !== undefined);
  if (call === undefined) return undefined;
  const value = valueOf(call);
  // If a server has returned the value before, the append worked, and the later read is wrong.
  const wasRead = calls.some(({ rpcs }) =>
    rpcs.some(({ reply }) => String(fieldOf(reply, 'value')).includes(String(value))),
  );
  if (wasRead && miscount(value, reason) === 'missing') return undefined;
  const findings = [
    `${JSON.stringify(value)} is ${miscount(value, reason)}. To write it, ${describeCall(call)}`,
  ];
  const attempts = call.rpcs.filter(({ args }) => fieldOf(args, 'value') === value);
  const [first, last] = [attempts[0]!, attempts.at(-1)!];
  const related = last.handlerEvent === undefined ? [] : [last.handlerEvent];
  const text = (args: unknown, name: string): string => JSON.stringify(fieldOf(args, name));
  const name = Object.keys(first.args!).find(
    (one) => text(first.args, one) !== text(last.args, one),
  );
  if (name !== undefined) {
    findings.push(
      `Its first request had ${name} ${text(first.args, name)}, ` +
        `and its last ${text(last.args, name)}.`,
    );
  }
  const subject = { key: String(fieldOf(first.args, 'key')), value: String(value) };
  const starts = repeatedAppend(recording, subject.value);
  const guard = guardOf(recording, starts);
  return {
    findings: [...findings, ...(guard === undefined ? [] : [guard.finding])],
    starts: guard?.writer === undefined ? starts : [guard.writer, starts[1]!],
    ...{ related, subject },
  };
}

/** Returns two executions of a statement that appends a value, if the second found it there. */
function repeatedAppend({ events, sites }: Recording, value: string): Start[] {
  const appends = events.flatMap(({ steps, dependencies = [] }) =>
    dependencies
      .map((step, i) => ({ ...step, site: sites[steps[i]![0]]! }))
      .filter(({ reads }) => reads.some((read) => read.value === JSON.stringify(value))),
  );
  const again = appends.find(({ writes }) =>
    writes.some(
      ({ old = '', value: now }) => old.includes(value) && now.length >= old.length && now !== old,
    ),
  );
  const first = appends.find(({ site }) => site === again?.site);
  if (again === undefined) return [];
  const earlier = first === again ? [] : [{ step: first!.id, remark: 'appended the value' }];
  return [...earlier, { step: again.id, remark: 'appended it again' }];
}

/**
 * Describes a variable that the first of two executions set, and that the second one tested. If its
 * value had changed in between, also returns the step that wrote it last.
 */
function guardOf(
  { events, sites }: Recording,
  starts: readonly Start[],
): { finding: string; writer: Start | undefined } | undefined {
  const [first = [], second = []] = starts.map(({ step: id }) => {
    const { steps, dependencies = [] } = events.find((one) =>
      one.dependencies?.some((step) => step.id === id),
    )!;
    const { parent } = dependencies.find((step) => step.id === id)!;
    return dependencies
      .map((step, i) => ({ ...step, site: sites[steps[i]![0]]! }))
      .filter((step) => step.parent === parent);
  });
  const writes = first.flatMap((step) => step.writes).filter(({ old }) => old !== undefined);
  for (const { site, reads } of second.filter((step) => step.site.kind === 'condition')) {
    const write = writes.find(({ name }) => reads.some((read) => read.name === name));
    if (write === undefined) continue;
    const { value, from } = reads.find(({ name }) => name === write.name)!;
    const finding =
      `Its first execution set ${write.name} to ${write.value}. In the second, the condition ` +
      `${site.text} on line ${site.line} read ${value} there.`;
    const isChanged = from !== undefined && value !== write.value;
    return {
      finding,
      writer: isChanged
        ? { step: from, remark: `made the last write to ${write.name}` }
        : undefined,
    };
  }
  return undefined;
}

/** Says what the tester's message shows about an appended value, if anything is wrong with it. */
function miscount(value: unknown, reason: string): string | undefined {
  if (typeof value !== 'string' || value === '') return undefined;
  if (reason.includes(`duplicate element ${value} `)) return 'duplicated';
  if (reason.includes(`missing element ${value} `)) return 'missing';
  const [, wanted, got] = /(?:wanted|expected):(.*)(?:, got|received:)(.*)/s.exec(reason) ?? [];
  // If the whole value is gone, no single append is to blame.
  if (got === undefined || got.trim() === '' || !wanted!.includes(value)) return undefined;
  const surplus = got.split(value).length - wanted!.split(value).length;
  return surplus === 0 ? undefined : surplus > 0 ? 'duplicated' : 'missing';
}
