/**
 * Notices a seed that does not repeat. Code that a test imports is not bundled, so it can reach the
 * host's modules, and the globals that it saved before the guards replaced them.
 */
import { createHook } from 'node:async_hooks';
import { setTimeout } from 'node:timers';
import { isDebugged } from '../../../framework/nodejs/load/is-debugged.ts';
import {
  isAsExpected,
  type RunIdentity,
  type RunResult,
} from '../../../framework/definitions/judge/result.ts';
import { signatureOf } from '../../../framework/definitions/define/verdict.ts';
import type { Run } from '../../../framework/harness/run/run-plan.ts';
import { runningNode } from '../../../framework/nodejs/running-node.ts';

/** After its first run, a scenario is repeated once in this many runs. */
const REPEAT_EVERY = 25;

const ADVICE =
  "Code that a test imports gets Node's real globals and modules. To simulate them, load " +
  'the code with loadImplementation, loadScenario or nodeProgram from faultlab/testing ' +
  '(see docs/node.md).';

/** The host resources that a node must not create, with the name that the message gives them. */
const RESOURCES: readonly (readonly [type: RegExp, name: string])[] = [
  [/^(Timeout|Immediate)$/, 'a real timer'],
  [/^(FSREQ|FILEHANDLE|FSEVENT|STATWATCHER)/, 'a real file operation'],
  [/^(TCP|UDP|PIPECONNECT|GETADDRINFO|QUERY)/, 'a real socket'],
  [/^(PROCESSWRAP|WORKER)$/, 'a real process or thread'],
];

/**
 * Returns true for a run that was ended at a limit of time or memory. Such a run has no digest, and
 * repeating it takes seconds.
 */
export function isAbandoned({ digest }: RunIdentity): boolean {
  return digest === '';
}

/** The runs of one scenario with one implementation. Each key of `next` is a part of the code. */
interface RunCounts {
  runs: number;
  /** True once a run did not repeat. All later runs are then repeated. */
  hasDiffered: boolean;
  /** The first run that has passed in each call of the library. */
  readonly firstPasses: WeakMap<object, FirstPass>;
  readonly next: WeakMap<object, RunCounts>;
}

interface FirstPass {
  readonly result: RunResult;
  readonly repeat: () => Promise<Run>;
  /** True if a repetition has differed. Undefined until a failure has called for one. */
  hasChanged?: boolean;
}

const newCounts = (): RunCounts => ({
  runs: 0,
  hasDiffered: false,
  firstPasses: new WeakMap(),
  next: new WeakMap(),
});
const allCounts = newCounts();

function countsOf(keys: readonly object[]): RunCounts {
  return keys.reduce<RunCounts>(({ next }, key) => {
    return next.getOrInsertComputed(key, () => newCounts());
  }, allCounts);
}

/** Options of {@link runRepeatably}. */
export interface RepeatOptions {
  readonly scenario: object;
  /** The functions and objects that the test has passed as the code under test. */
  readonly code: readonly object[];
  /** True repeats this run, and false does not. By default a sample of the runs is repeated. */
  readonly repeat: boolean | undefined;
  /** Identifies the call of the library, between whose runs the test changes nothing. */
  readonly call: object | undefined;
}

/** Returns false if an option, the environment or a debugger rules out the repetition of a run. */
export function mayRepeat(repeat: boolean | undefined): boolean {
  return repeat ?? (process.env['FAULTLAB_REPEAT'] !== '0' && !isDebugged());
}

/**
 * Runs a plan, and sometimes runs it again. If the second run differs, or uses a real timer, file
 * or socket, the result is a leak.
 * @param execute runs the plan. The second run must not write to the caller's trace.
 */
export async function runRepeatably(
  execute: (isRepetition: boolean) => Promise<Run>,
  { scenario, code, repeat, call }: RepeatOptions,
): Promise<Run> {
  const first = await execute(false);
  const { check, digest, seed } = first.result;
  if (check === 'leak') return withAdvice(first);
  // The second run has none of the user's invariants, so it would not end where one has failed.
  const endsAtInvariant = check !== undefined && check === first.plan.invariant;
  if (isAbandoned(first.result) || endsAtInvariant) return first;
  const own = countsOf([scenario, ...code]);
  const isSampled = own.runs++ % REPEAT_EVERY === 0;
  // A node that waits for a real timer looks as if it were stuck.
  const isSuspect = own.hasDiffered || check === 'deadlock';
  const earlier = call && own.firstPasses.get(call);
  if (call !== undefined && earlier === undefined && isAsExpected(first.result))
    own.firstPasses.set(call, { result: first.result, repeat: () => execute(true) });
  if (!mayRepeat(repeat)) return first;
  if (earlier !== undefined && !isAsExpected(first.result) && (await hasChanged(earlier)))
    return {
      ...first,
      result: asLeak(first.result, leftoverText(first.result, earlier), undefined),
    };
  if (repeat === undefined && !isSampled && !isSuspect) return first;
  // Let the host's clock advance, so that code that reads it sees another value.
  await new Promise((resolve) => setTimeout(resolve, 2));
  const { result, used } = await watchingResources(() => execute(true));
  if (used === undefined && result.digest === digest) return first;
  own.hasDiffered = true;
  const cause = 'a real clock, real randomness, or earlier state';
  const difference = `two runs of seed ${seed} differ, because the code uses ${cause}`;
  const reason = `${used?.message ?? difference}. ${ADVICE}`;
  // A mock may hold state on purpose, and be meant for one run. That cannot be distinguished from a
  // leak until the test uses the mock again.
  const mayBeSingleUse = code.length > 0 && own.runs === 1 && repeat === undefined;
  if (used !== undefined || !mayBeSingleUse) {
    return { ...first, result: asLeak(first.result, reason, used?.stack) };
  }
  process.emitWarning(
    `${reason} If the code is meant for one run, pass repeat: false.`,
    'Faultlab',
  );
  return first;
}

/**
 * Returns true if a run that has passed now runs differently. State that earlier runs have left
 * can make a failure repeat exactly, so repeating that failure would not reveal it.
 */
async function hasChanged(pass: FirstPass): Promise<boolean> {
  return (pass.hasChanged ??= (await pass.repeat()).result.digest !== pass.result.digest);
}

function leftoverText({ verdict, reason = verdict }: RunResult, { result }: FirstPass): string {
  return (
    `the run fails (${reason}), but seed ${result.seed} no longer runs as it did at first. The ` +
    'code uses state from an earlier run, such as a module-level variable, or else a real clock ' +
    `or real randomness. ${ADVICE}`
  );
}

/** Mentions the loader if a guard has stopped the code at a global of the host. */
function withAdvice(run: Run): Run {
  const { subject, note = ADVICE } = run.result;
  const isGuard = subject?.['global'] !== undefined;
  return isGuard ? { ...run, result: { ...run.result, note } } : run;
}

async function watchingResources(
  execute: () => Promise<Run>,
): Promise<{ result: RunResult; used: Error | undefined }> {
  let used: Error | undefined;
  const hook = createHook({
    init(_id, type) {
      if (used !== undefined || type === 'PROMISE' || type === 'TickObject') return;
      const node = runningNode();
      const [, name] = RESOURCES.find(([pattern]) => pattern.test(type)) ?? [];
      if (node === undefined || name === undefined) return;
      const error = new Error(`node ${node.env.id}#${node.env.incarnation} started ${name}`);
      const frames = (error.stack ?? '').split('\n').slice(2);
      // The console and the bundler may use the host.
      if (frames.some((frame) => /console|spawnSync/i.test(frame))) return;
      used = Object.assign(error, {
        stack: frames.filter((at) => !at.includes('node:')).join('\n'),
      });
    },
  }).enable();
  try {
    return { result: (await execute()).result, used };
  } finally {
    hook.disable();
  }
}

function asLeak(result: RunResult, reason: string, stack: string | undefined): RunResult {
  const {
    class: _class,
    checkTitle: _title,
    rule: _rule,
    story: _story,
    note: _note,
    ...rest
  } = result;
  const finding = { verdict: 'crash', check: 'leak', message: 'the seed does not repeat' } as const;
  const signature = signatureOf(finding);
  const place = { event: undefined, place: undefined, where: undefined, stack };
  return { ...rest, ...place, verdict: 'crash', check: 'leak', signature, reason };
}
