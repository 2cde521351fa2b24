/** Runs a scenario with one result of the code under test replaced. */
import { vi } from 'vitest';
import { History } from '../../framework/definitions/define/history.ts';
import type { Plan } from '../../framework/definitions/define/plan.ts';
import type { Scenario } from '../../framework/definitions/define/scenario.ts';
import type { RunResult } from '../../framework/definitions/judge/result.ts';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { runPlan } from '../../framework/harness/run/run-plan.ts';
import { isRecord } from '../../porcupine-ts/model/shape.ts';

/** Receives each result with the name of its operation, and returns the result to use instead. */
type Intercept = (operation: string, result: unknown) => unknown;
type Method = (...args: unknown[]) => unknown;

/**
 * Runs a plan, and passes every result through `intercept`.
 * @param layers the layers whose methods return the results. If there are none, the code under test
 *   is a server, and the results are taken from the clients' calls before they are recorded
 */
export async function runIntercepted(
  scenario: Scenario,
  plan: Plan,
  layers: readonly string[],
  intercept: Intercept,
): Promise<RunResult> {
  const own = scenario.layers as Record<string, Method>;
  const wrapped = layers.map((name): [string, Method] => [
    name,
    (...args) => intercepted(own[name]!(...args) as object, intercept),
  ]);
  const changed = { ...scenario, layers: { ...own, ...Object.fromEntries(wrapped) } };
  const restore = layers.length === 0 ? interceptCalls(intercept) : undefined;
  try {
    return (await runPlan(changed, plan, { host: nodeHost() })).result;
  } finally {
    restore?.();
  }
}

function intercepted(object: object, intercept: Intercept): object {
  return new Proxy(object, {
    get(target, name) {
      const member: unknown = Reflect.get(target, name);
      if (typeof member !== 'function') return member;
      const replace = (result: unknown): unknown => intercept(String(name), result);
      return (...args: unknown[]) => {
        const result = (member as Method).apply(target, args);
        return result instanceof Promise ? result.then(replace) : replace(result);
      };
    },
  });
}

function interceptCalls(intercept: Intercept): () => void {
  const { record } = History.prototype;
  const spy = vi.spyOn(History.prototype, 'record');
  spy.mockImplementation(function (this: History, client, input, work, ...rest) {
    const { program = 'call', op = program } = input as { op?: string; program?: string };
    return record.call(this, client, input, async () => intercept(op, await work()), ...rest);
  });
  return () => spy.mockRestore();
}

/** The fields in which a result has its content, from the most to the least telling. */
const CONTENT = [
  'value',
  'values',
  'content',
  'blocks',
  'result',
  'data',
  'index',
  'offset',
  'error',
];

/** Returns true if a result has data. An empty result may rightly equal a missing one. */
export function hasContent(result: unknown): boolean {
  if (isRecord(result)) return hasContent(result[contentField(result)]);
  if (Array.isArray(result)) return result.some(hasContent);
  return result != null && result !== '' && typeof result !== 'symbol';
}

function contentField(result: Readonly<Record<string, unknown>>): string {
  return [...CONTENT, ...Object.keys(result)].find((name) => result[name] !== undefined) ?? '';
}

/** Returns wrong versions of a result, by the name of the corruption. */
export function corruptionsOf(result: unknown): [name: string, corrupt: unknown][] {
  if (isRecord(result)) {
    const field = contentField(result);
    return corruptionsOf(result[field]).map(([name, one]) => [name, { ...result, [field]: one }]);
  }
  return Object.entries({
    foreign: foreign(result),
    // A caller that tests a flag cannot tell undefined from false.
    ...(result !== false && { missing: undefined }),
    ...(Array.isArray(result) && { empty: [], nulls: result.map(() => null) }),
  });
}

/** Returns a value of the same type that no client wrote. */
function foreign(value: unknown): unknown {
  if (typeof value === 'number') return value + 987_654;
  if (typeof value === 'boolean') return !value;
  if (Array.isArray(value)) return value.map(foreign);
  if (!isRecord(value)) return 'never written';
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, foreign(field)]));
}
