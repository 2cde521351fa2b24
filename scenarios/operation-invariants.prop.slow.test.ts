/** Compares the calls that an invariant of operations gets with the history of the run. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  defineScenario,
  NO_ANSWER,
  NO_EFFECT,
  operationInvariant,
  type ClientOperation,
  type ClientRequest,
} from '../framework/authoring/core.ts';
import type { Env, FaultAction } from '../sim/index.ts';
import { withInvariants } from '../tools/testing/labs.ts';
import { runScenario } from '../tools/testing/run/run-scenario.ts';

const CLIENTS = ['c0', 'c1', 'c2'];
const ENDS = ['result', 'no effect', 'no answer', 'error'] as const;

/** What the client's own code has seen of each operation that it has survived, in order. */
let seen: { readonly token: string; readonly returnMs: number; requests: ClientRequest[] }[] = [];

async function operate(env: Env, end: string, requests: ClientRequest[]): Promise<unknown> {
  for (let n = env.random.between(0, 3); n > 0; n--) {
    const args = { n };
    const reply = (await env.call('server', 'echo', args, { timeoutMs: 20 })) as typeof args;
    requests.push({ to: 'server', method: 'echo', args: { n }, reply: reply && { ...reply } });
    // Neither change may reach the invariant.
    args.n = -1;
    if (reply !== undefined) reply.n = -1;
  }
  if (end === 'error') throw new Error('refused');
  return end === 'result' ? { sent: requests.length } : end === 'no effect' ? NO_EFFECT : NO_ANSWER;
}

const scenario = defineScenario({
  name: 'operations',
  description: 'clients end their operations in every way',
  setup(t) {
    t.addNode('server', (env) => env.serve({ echo: (args: { n: number }) => ({ n: ++args.n }) }));
    for (const id of CLIENTS) {
      t.addClient(id, async (env) => {
        for (let i = 0; i < 10; i++) {
          const [token, end] = [env.random.token(), env.random.pick(ENDS)];
          const requests: ClientRequest[] = [];
          await t.record(env, { token }, () => operate(env, end, requests)).catch(() => {});
          seen.push({ token, returnMs: t.now(), requests });
          // This request belongs to no operation.
          if (env.random.chance(1, 3)) await env.call('server', 'echo', { n: 0 }, { timeoutMs: 5 });
        }
      });
    }
  },
});

const crashes = fc.uniqueArray(fc.tuple(fc.constantFrom(...CLIENTS), fc.nat(60)), {
  selector: ([node]) => node,
});

test('an invariant gets exactly the operations that end, and changes no digest', async () => {
  const counts = { restarted: 0, lost: 0, unanswered: 0 };
  const property = fc.property(fc.nat(), crashes, async (seed, downs) => {
    const faults: FaultAction[] = [
      { id: 'loss', kind: 'loss', ppm: 200_000, atMs: 0 },
      ...downs.map(([node, atMs]) => ({ id: node, kind: 'crash', node, atMs, untilMs: atMs + 5 })),
    ] as FaultAction[];
    const plan = { ...(await runScenario(scenario, seed)).plan, faults };
    const { result: plain } = await runScenario(scenario, plan);
    seen = [];
    const calls: ClientOperation[] = [];
    const spy = operationInvariant('spy', ({ operation }) => calls.push(operation) > 0);
    const checked = withInvariants(scenario, [spy]);
    const { result, history } = await runScenario(checked, plan, { repeat: false });
    expect(result).toMatchObject({ verdict: 'pass', digest: plain.digest });
    const lineOf = new Map(history.map((line) => [(line.input as { token: string }).token, line]));
    const expected = seen.map(({ token, returnMs, requests }) => {
      const { client, incarnation = 1, input, output, invokedUs } = lineOf.get(token)!;
      return { client, incarnation, input, output, callMs: invokedUs / 1000, returnMs, requests };
    });
    expect(calls).toEqual(expected);
    for (const { token } of seen) lineOf.delete(token);
    // Only a crash of its client keeps an operation from the invariant.
    expect([...lineOf.values()].map(({ status }) => status)).not.toContain('ok');
    expect(lineOf.size).toBeLessThanOrEqual(downs.length);
    counts.lost += lineOf.size;
    counts.restarted += calls.filter(({ incarnation }) => incarnation > 1).length;
    counts.unanswered += calls.filter((one) => one.requests.some(({ reply }) => !reply)).length;
  });
  await fc.assert(property, { seed: 1, numRuns: 40 });
  expect(Math.min(...Object.values(counts))).toBeGreaterThan(10);
});
