/** Measures how fast `testProperty` finds a bug, and how long a saved regression keeps it. */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import type { Env } from '../sim/index.ts';
import { withBug } from '../harness/define/implementation.ts';
import { Registry } from '../harness/define/registry.ts';
import { defineScenario, type Scenario } from '../harness/define/scenario.ts';
import { packageFile } from '../harness/files/node-package-file.ts';
import { parseRegression } from '../harness/files/regression-file.ts';
import { compareWithSaved } from '../harness/regression/saved-failure.ts';
import { searchNearby } from '../harness/search/nearby-plans.ts';
import { packs } from '../scenarios/catalogue.ts';
import { testProperty } from '../testing/node-property.ts';
import { runInTest } from '../testing/node-run-plan.ts';
import { median, userCpuNs } from './measure.ts';
import type { Table } from './table.ts';

const LEASE_MS = 200;

/** Issues increasing fencing tokens, one per lease. */
function lockServer(env: Env): void {
  let freeAtMs = env.incarnation === 1 ? 0 : env.monotonic() + LEASE_MS;
  env.serve({
    lease() {
      if (env.monotonic() < freeAtMs) return 0;
      freeAtMs = env.monotonic() + LEASE_MS;
      env.disk.save('token', String(env.disk.load('token', 0) + 1));
      return env.disk.load('token', 0);
    },
  });
}

/** Stores a counter. The bug is that `get` does not raise the fence. */
function counterServer(env: Env): void {
  const load = (): { fence: number; count: number } => env.disk.load('c', { fence: 0, count: 0 });
  env.serve({
    get: () => load().count,
    set(next: { fence: number; count: number }) {
      if (next.fence < load().fence) return false;
      env.disk.save('c', JSON.stringify(next));
      return true;
    },
  });
}

const fencing = defineScenario({
  name: 'fencing',
  description: 'holders of a lease increment a counter',
  setup(t) {
    const written = new Set<number>();
    t.addNode('lock', lockServer);
    t.addNode('counter', counterServer);
    for (const id of ['c0', 'c1', 'c2']) {
      t.addClient(id, async (env) => {
        for (; ; await env.sleep(env.random.between(20, 80))) {
          const fence = await env.call('lock', 'lease', null);
          const count = fence ? await env.call('counter', 'get', null) : undefined;
          if (typeof count !== 'number') continue;
          if ((await env.call('counter', 'set', { fence, count: count + 1 })) !== true) continue;
          t.expect('no update is lost', !written.has(count), () => `${count} was read twice`);
          written.add(count);
          return;
        }
      });
    }
  },
});

async function searchTable(): Promise<Table> {
  const seconds: number[] = [];
  for (let seed = 1; seed <= 20; seed++) {
    const startNs = userCpuNs();
    const isFound = await testProperty(fencing, { seed, regressions: false, quiet: true }).then(
      () => false,
      (error: Error) => error.message.includes('no update is lost'),
    );
    seconds.push(isFound ? (userCpuNs() - startNs) / 1e9 : Infinity);
  }
  return {
    title: 'CPU time to find and shrink a fencing bug with the default settings',
    columns: ['bug', 'attempts', 'within 2 s', ['median s', 2]],
    rows: [['fencing', seconds.length, seconds.filter((s) => s <= 2).length, median(seconds)]],
  };
}

/** Returns a scenario in which each incarnation first draws a number and sends a message. */
function perturbed(scenario: Scenario): Scenario {
  return {
    ...scenario,
    setup(t) {
      const add = t.world.addNode.bind(t.world);
      t.world.addNode = (id, program, options) => {
        const changed: typeof program = (env) => {
          env.random.uint32();
          env.receive({ hello: () => {} });
          env.send(t.world.nodeIds()[0]!, 'hello', null);
          return program(env);
        };
        return add(id, options?.isImmune === true ? program : changed, options);
      };
      return scenario.setup(t);
    },
  };
}

async function regressionTable(): Promise<Table> {
  const registry = new Registry(packs);
  const folder = packageFile('scenarios/regressions');
  const rows: [string, string, string][] = [];
  let kept = 0;
  for (const name of readdirSync(folder).filter((file) => file.endsWith('.json'))) {
    const { plan, expected } = parseRegression(readFileSync(`${folder}/${name}`, 'utf8'), name);
    const bug = registry.bug(plan.code!.specimen!);
    if (bug.edit !== undefined) continue;
    const scenario = perturbed(registry.scenario(plan.scenario));
    const code = { implementation: withBug(bug), repeat: false };
    const { result, limits } = await runInTest(scenario, plan, code);
    if (compareWithSaved(expected, result) !== 'different') {
      kept++;
      continue;
    }
    const { tried, found } = await searchNearby({
      plan,
      expected,
      limits,
      run: (nearby) => runInTest(scenario, nearby, code),
    });
    rows.push([name, result.verdict, found === undefined ? 'none' : String(tried)]);
  }
  return {
    title: 'Regressions that lose their failure after an added draw and message',
    columns: ['regression', 'verdict', 'first variation that fails'],
    rows,
    notes: [`The other ${kept} regressions still fail with their saved plan.`],
  };
}

/** Returns the median CPU time that a new process needs to start and import modules, in ms. */
function importMs(...names: string[]): number {
  const imports = names.map((name) => `await import('${name}');`).join('');
  const code = `${imports} console.log(process.cpuUsage().user / 1000)`;
  const options = { cwd: packageFile('.'), encoding: 'utf8' } as const;
  const once = (): number =>
    Number(spawnSync(process.execPath, ['--input-type=module', '-e', code], options).stdout);
  return median([once(), once(), once()]);
}

export async function run(): Promise<Table[]> {
  const rows = ['faultlab', 'faultlab/scenarios'].map((name) => [
    name,
    importMs(name, 'faultlab/testing'),
  ]);
  const imports = { title: 'Import, with faultlab/testing', columns: ['module', 'CPU ms'], rows };
  return [imports, await searchTable(), await regressionTable()];
}
