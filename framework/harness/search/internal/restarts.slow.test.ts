import { expect, test } from 'vitest';
import type { Env, FaultAction } from '../../../../sim/index.ts';
import type { AutoFaults } from '../../../definitions/define/auto-faults.ts';
import { fleet } from '../../../definitions/define/fleet.ts';
import { defineScenario, type Scenario } from '../../../definitions/define/scenario.ts';
import { makePlan } from '../../run/make-plan.ts';
import { nodeHost } from '../../run/node-host.ts';
import { runPlan, type Run } from '../../run/run-plan.ts';
import { shrink } from '../../testing/shrink.ts';
import type { Runner } from '../runner.ts';
import { PART_ORDER, ROUND_PARTS } from '../round.ts';
import { startRound } from '../search.ts';

const NODES = fleet('s', 3);
const BEAT_MS = 20;
const TIMEOUT_MS = 100;

/**
 * The leader repeats a value in each heartbeat, and a follower takes over after a silence. A weak
 * follower does not save the value, which matters only if no heartbeat follows its restart.
 */
function heartbeats(isWeak: boolean, autoFaults: AutoFaults = {}): Scenario {
  return defineScenario({
    name: 'heartbeats',
    description: 'a follower that has received the value still has it when it takes over',
    autoFaults,
    setup(t) {
      const informed = new Set<string>();
      t.addNodes(NODES, async (env: Env) => {
        const rank = NODES.indexOf(env.id);
        let hasValue = rank === 0 || env.disk.load('value', false);
        let heardMs = env.monotonic();
        env.receive({
          beat({ from, value }: { from: number; value: boolean }) {
            if (from < rank) heardMs = env.monotonic();
            if (!value || hasValue) return;
            if (!isWeak) env.disk.save('value', 'true');
            hasValue = true;
            informed.add(env.id);
          },
        });
        for (;;) {
          if (env.monotonic() - heardMs >= rank * TIMEOUT_MS) {
            t.expect('a leader has the value', hasValue || !informed.has(env.id));
            for (const id of NODES.toSpliced(rank, 1))
              env.send(id, 'beat', { from: rank, value: hasValue });
          }
          await env.sleep(rank === 0 ? BEAT_MS : TIMEOUT_MS / 2);
        }
      });
    },
    run: (t) => t.sleep(1000),
  });
}

const hasRestarts = ({ plan }: Run): boolean => /lost leaders|and restarts/.test(plan.strategy!);

/** Returns the runs of some parts of one round, whether they fail or not. */
async function runsOf(scenario: Scenario, parts = PART_ORDER, seed = '1'): Promise<Run[]> {
  const run: Runner['run'] = (plan, how) => runPlan(scenario, plan, { ...how, host: nodeHost() });
  const round = await startRound(makePlan(scenario, seed), { run });
  const runs: Run[] = [];
  for (const part of parts) for await (const one of round(part)) runs.push(one.run);
  return runs;
}

const restartRuns = async (scenario: Scenario): Promise<Run[]> =>
  (await runsOf(scenario)).filter(hasRestarts);
const ofKind = ({ plan }: Run, kind: FaultAction['kind']): FaultAction[] =>
  plan.faults.filter((fault) => fault.kind === kind);

test('both strategies find a follower that does not save, and its failure shrinks', async () => {
  const weak = heartbeats(true);
  const failed = (await restartRuns(weak)).filter(({ result }) => result.verdict === 'violation');
  const lost = failed.find(({ result }) => result.strategy === 'lost leaders')!;
  const { plan } = (await shrink(weak, lost.plan, { host: nodeHost() }))!;

  expect(failed.map(({ result }) => result.strategy).join()).toContain('and restarts');
  expect(plan.faults.length + plan.overrides.length).toBeGreaterThan(1);
  expect(plan.faults.length).toBeLessThanOrEqual(2);
});

test('a follower that saves passes, although it restarts at the start of an outage', async () => {
  const runs = await restartRuns(heartbeats(false));
  const coinciding = runs.filter((run) => {
    const starts = [...ofKind(run, 'partition'), ...ofKind(run, 'cut')].map(({ atMs }) => atMs);
    return ofKind(run, 'crash').some(({ atMs }) => starts.includes(atMs));
  });

  expect(new Set(runs.map(({ result }) => result.verdict))).toEqual(new Set(['pass']));
  expect(coinciding.length).toBeGreaterThan(runs.length / 2);
});

test('the successor of a lost leader is lost too', async () => {
  const isolated = (await restartRuns(heartbeats(false)))
    .filter(({ plan }) => plan.strategy === 'lost leaders')
    .map(({ plan }) => plan.faults.flatMap((one) => ('groups' in one ? one.groups[0]! : [])));

  expect(isolated).toContainEqual(['s0', 's1']);
});

test('the restarts obey autoFaults', async () => {
  const runs = await restartRuns(heartbeats(false, { crash: ['s2'], maxFaults: 2 }));
  const crashed = runs.flatMap((run) => ofKind(run, 'crash')) as { node: string }[];

  expect(new Set(crashed.map(({ node }) => node))).toEqual(new Set(['s2']));
  expect(Math.max(...runs.map(({ plan }) => plan.faults.length))).toBe(2);
  expect(await restartRuns(heartbeats(false, { crash: false }))).toEqual([]);
});

test('a search with a budget tries the restarts early, and still has every part', async () => {
  const early = await runsOf(heartbeats(false), PART_ORDER.slice(0, 10));

  expect(early.map(({ plan }) => plan.strategy)).toContain('lost leaders');
  expect(PART_ORDER.toSorted((a, b) => a - b)).toEqual([...Array(ROUND_PARTS).keys()]);
});
