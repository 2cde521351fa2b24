import { SERVER } from './cluster.ts';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Trace, traceLevels, type TraceRecord } from '../../sim/index.ts';
import { packs } from '../catalogue.ts';
import { parsePlan } from '../../framework/definitions/files/plan-file.ts';
import type { Plan } from '../../framework/definitions/define/plan.ts';
import { Registry } from '../../framework/pack/registry.ts';
import { makePlan } from '../../framework/harness/run/make-plan.ts';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { runPlan } from '../../framework/harness/run/run-plan.ts';

const registry = new Registry(packs);
const chaos = fc.constantFrom('kv/chaos', 'lock/chaos');
const seeds = fc.integer({ min: 1, max: 100_000 }).map(String);

async function traceOf(name: string, plan: Plan): Promise<readonly TraceRecord[]> {
  const trace = new Trace();
  await runPlan(registry.scenario(name), plan, { host: nodeHost(), trace });
  return trace.records;
}

const without = <T>(list: readonly T[], at: number): T[] => list.filter((_, i) => i !== at);

test('removing clients does not change the operations and settings of the others', async () => {
  await fc.assert(
    fc.property(chaos, seeds, fc.integer({ min: 2, max: 6 }), (name, seed, clients) => {
      const scenario = registry.scenario(name);
      const more = makePlan(scenario, seed, { params: { clients } });
      const fewer = makePlan(scenario, seed, { params: { clients: clients - 1 } });

      expect(fewer.clients).toEqual(more.clients.slice(0, -1));
      expect([fewer.profile, fewer.ties]).toEqual([more.profile, more.ties]);
      // Compare only the ids and start times of the faults. Skip swizzle-clog faults, which block
      // nodes one after another, because their number depends on the number of nodes.
      const times = ({ faults }: Plan): unknown[] =>
        faults.filter(({ id }) => !id.startsWith('swizzle')).map(({ id, atMs }) => [id, atMs]);
      expect(times(fewer)).toEqual(times(more));
    }),
  );
});

test('removing a fault leaves the run unchanged until the fault would have started', async () => {
  await fc.assert(
    fc.property(chaos, seeds, fc.nat(), async (name, seed, pick) => {
      const plan = makePlan(registry.scenario(name), seed);
      fc.pre(plan.faults.length > 0);
      const at = pick % plan.faults.length;
      const gone = plan.faults[at]!;
      const fewer = { ...plan, faults: without(plan.faults, at) };
      // Use only plans that run simultaneous events in FIFO order. A random order depends on event
      // numbers, which change when a fault is removed.
      fc.pre(plan.ties === 'fifo');
      const before = (records: readonly TraceRecord[]): object[] =>
        records
          .filter(({ timeUs, node }) => timeUs < gone.atMs * 1000 && node !== undefined)
          .map(({ event: _event, cause: _cause, ...rest }) => rest);

      const [a, b] = [await traceOf(name, plan), await traceOf(name, fewer)];
      expect(before(b)).toEqual(before(a));
    }),
    { numRuns: 25 },
  );
});

/**
 * Returns the network's decision for each message, such as its delay or its loss, keyed by the
 * message's link, type and sequence number.
 */
function fatesOf(records: readonly TraceRecord[], link: (from: string) => boolean): object {
  const fates: Record<string, string> = {};
  for (const { kind, from, to, label, n } of records) {
    if ((kind !== 'send' && kind !== 'lost') || from === undefined || !link(from)) continue;
    fates[`${from}>${to} ${label} ${n}`] = kind;
  }
  return fates;
}

test('removing a client does not change the random draws of other links', async () => {
  await fc.assert(
    fc.property(seeds, fc.nat(), async (seed, pick) => {
      const scenario = registry.scenario('kv/chaos');
      const drawn = makePlan(scenario, seed, { faults: [], profile: 'lab-unreliable' });
      const plan: Plan = { ...drawn, ties: 'fifo' };
      const at = pick % plan.clients.length;
      const { id } = plan.clients[at]!;
      const fewer = { ...plan, clients: without(plan.clients, at) };
      const [a, b] = [await traceOf('kv/chaos', plan), await traceOf('kv/chaos', fewer)];
      const [all, rest] = [fatesOf(a, (from) => from !== id), fatesOf(b, () => true)];
      const left = Object.entries(rest);
      const same = left.filter(([key, fate]) => (all as Record<string, string>)[key] === fate);
      const known = left.filter(([key]) => key in all);

      expect(Object.keys(rest).some((key) => key.includes(id))).toBe(false);
      // The two runs may send different messages. But each message that both runs send must get the
      // same delay or loss in both.
      expect(same.filter(([key]) => key.startsWith('c'))).toEqual(
        known.filter(([key]) => key.startsWith('c')),
      );
      expect(known.length).toBeGreaterThan(0);
    }),
    { numRuns: 25 },
  );
});

test('removing a fault does not change the links that it did not affect', async () => {
  await fc.assert(
    fc.property(seeds, fc.nat(), async (seed, pick) => {
      const drawn = makePlan(registry.scenario('kv/chaos'), seed, { profile: 'lab-unreliable' });
      // Exclude faults that target the server or all of its traffic, because they affect every
      // link. Also exclude slow links, where a longer reply takes longer to arrive.
      const faults = drawn.faults.filter(
        (fault) =>
          !('node' in fault && fault.node === SERVER) &&
          fault.kind !== 'bandwidth' &&
          /"c\d/.test(JSON.stringify(fault)),
      );
      fc.pre(faults.length > 0);
      const at = pick % faults.length;
      const touched = JSON.stringify(faults[at]);
      const plan: Plan = { ...drawn, ties: 'fifo', faults };
      const fewer = { ...plan, faults: without(faults, at) };
      const free = plan.clients.map(({ id }) => id).filter((id) => !touched.includes(`"${id}"`));
      const linksOf = (records: readonly TraceRecord[]): unknown[] =>
        records
          .filter(({ kind, from, to }) => kind === 'send' || kind === 'lost' || (from && to))
          .filter(({ from, to }) => free.some((id) => id === from || id === to))
          .map(({ kind, from, to, label, n, timeUs }) => [timeUs, kind, from, to, label, n]);

      const [a, b] = [await traceOf('kv/chaos', plan), await traceOf('kv/chaos', fewer)];
      expect(linksOf(b)).toEqual(linksOf(a));
    }),
    { numRuns: 40 },
  );
});

test('a plan is unchanged after it is saved and loaded', async () => {
  await fc.assert(
    fc.property(chaos, fc.string(), (name, seed) => {
      const plan = makePlan(registry.scenario(name), seed);

      expect(parsePlan(JSON.stringify(plan), 'plan.json')).toEqual(plan);
    }),
  );
});

test('a seed always gives the same digest, with or without a trace', async () => {
  await fc.assert(
    fc.property(chaos, seeds, async (name, seed) => {
      const scenario = registry.scenario(name);
      const [a, b] = [makePlan(scenario, seed), makePlan(scenario, seed)];
      expect(b).toEqual(a);
      const digest = async (plan: Plan, trace: Trace | undefined): Promise<string> =>
        (await runPlan(scenario, plan, { host: nodeHost(), trace })).result.digest;
      const wanted = await digest(a, undefined);

      for (const level of traceLevels) expect(await digest(b, new Trace(level))).toBe(wanted);
    }),
    { numRuns: 25 },
  );
});
