/** Fails a test if something that it has asked for has happened in none of its runs. */
import type { TestContext } from 'node:test';
import { situationDemands } from '../../../framework/definitions/judge/counted-demands.ts';
import {
  DemandTally,
  MANY_RUNS,
  withoutAllowed,
  type Demand,
} from '../../../framework/definitions/judge/demands.ts';
import { RULES } from '../../../framework/definitions/define/rules.ts';
import type { RunResult } from '../../../framework/definitions/judge/result.ts';
import { onSuiteFinished, vitestWorker, type VitestTask } from '../test-runner/node-vitest.ts';
import { warnOnce } from '../test-runner/node-warning.ts';

/** The calls of a test, of a suite's hooks or of a script, which can meet each other's demands. */
interface CallSet {
  readonly key: object;
  /** Arranges for `check` to be called when the set is complete. */
  onEnd(check: () => void): void;
}

/** The calls that a {@link CallSet} has had so far. */
interface Calls {
  count: number;
  readonly demands: DemandTally;
  /** The results of `runScenario` that have not passed, and that the test has not read. */
  readonly unread: Set<RunResult>;
}

const openSets = new Map<object, Calls>();

/**
 * Returns the demands of a run in its test. A failure that the test expects shows that something
 * was tested, so it meets every demand except that for a situation which it did not reach.
 */
export function demandsInTest(result: RunResult): readonly Demand[] {
  const all = withoutAllowed(
    [...(result.demands ?? []), ...situationDemands(result.situations)],
    result,
  );
  if (result.verdict === 'pass') return all;
  const met = Object.values(RULES).flatMap((topics) => topics.map((topic) => ({ topic })));
  return [...met, ...all.filter(({ gap }) => gap === undefined)];
}

/**
 * Adds the demands of a call to its test or suite, which is judged when it ends.
 * @param task the test or suite of Vitest that has made the call, if that is known
 * @throws if the test has ended already, and the call alone is vacuous
 */
export function addDemands(demands: readonly Demand[], task: VitestTask | undefined): void {
  addToSet(task, (calls, { key }) => {
    calls.demands.add(demands);
    // A script is judged only when its process ends, long after its property has passed.
    if (key !== process || ++calls.count !== MANY_RUNS) return;
    for (const gap of calls.demands.gaps(true))
      warnOnce(`the first ${MANY_RUNS} runs passed, but ${gap}`);
  });
}

/**
 * Returns a copy of a run that has not passed. Its test fails at its end unless it has read the
 * copy's `result`, because a test that only awaits the run would pass.
 * @throws if the test has ended already
 */
export function requireReading<R extends { readonly result: RunResult }>(
  run: R,
  task: VitestTask | undefined,
): R {
  const { result } = run;
  const { unread } = addToSet(task, (calls) => calls.unread.add(result));
  return {
    ...run,
    get result() {
      unread.delete(result);
      return result;
    },
  };
}

function addToSet(task: VitestTask | undefined, add: (calls: Calls, set: CallSet) => void): Calls {
  const { current } = vitestWorker() ?? {};
  const owner = task ?? current?.file ?? current;
  const set = owner === undefined ? nodeSet() : vitestSet(owner);
  const known = openSets.get(set.key);
  const calls = known ?? { count: 0, demands: new DemandTally(), unread: new Set<RunResult>() };
  add(calls, set);
  if (known !== undefined) return calls;
  openSets.set(set.key, calls);
  set.onEnd(() => {
    // A test that has failed or was skipped has ended early.
    const isCutShort = ['fail', 'skip'].includes(owner?.result?.state ?? '');
    if (openSets.delete(set.key) && !isCutShort) judge(calls);
  });
  return calls;
}

function judge({ demands, unread }: Calls): void {
  for (const { scenario, seed, verdict, reason } of unread) {
    throw new Error(
      `runScenario: ${scenario} seed ${seed} ended as ${verdict}, but the test never read its ` +
        `result. Write expect(run).toPass(), or check run.result.\n${reason ?? ''}`,
    );
  }
  const gaps = demands.gaps(true);
  if (gaps.length > 0) throw new Error(`vacuous: ${gaps.join('\n')}`);
}

function vitestSet(task: VitestTask): CallSet {
  const { context } = task;
  if (context === undefined) return { key: task, onEnd: (check) => onSuiteFinished(task, check) };
  return {
    // Each test has its own function. During these hooks, Vitest replaces it with one that throws.
    key: context.onTestFinished,
    onEnd(check) {
      try {
        context.onTestFinished(async () => check(), Infinity);
      } catch {
        check();
      }
    },
  };
}

/** Returns the running test of `node:test`, or else the whole process. */
function nodeSet(): CallSet {
  const test = runningNodeTest();
  return {
    key: test?.signal ?? process,
    onEnd(check) {
      test?.after(check);
      // A hook that is added by the last hooks of a test is never called.
      process.once('beforeExit', check);
      test?.after(() => process.off('beforeExit', check));
    },
  };
}

function runningNodeTest(): TestContext | undefined {
  // Loading the module would only slow down a script that has no tests.
  const { moduleLoadList } = process as { moduleLoadList?: string[] };
  if (moduleLoadList?.includes('NativeModule test') !== true) return undefined;
  const context = process.getBuiltinModule('node:test').getTestContext();
  return context !== undefined && 'after' in context ? context : undefined;
}
