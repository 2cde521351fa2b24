/** Measures how much work each chaos scenario does per fault. */
import type { Plan } from '../harness/define/plan.ts';
import { sum } from '../harness/sum.ts';
import { busyAround, momentsOf } from '../harness/workload/follow-faults.ts';
import { packs } from '../scenarios/catalogue.ts';
import { Streams } from '../sim/index.ts';
import { runPassing } from './run-passing.ts';
import type { Table } from './table.ts';

const operationsOf = (clients: Plan['clients']): number =>
  sum(clients, ({ intents }) => intents.length);

/** Returns the number of a plan's operations that would remain if they followed its faults. */
function followingOperations({ seed, params, clients, faults }: Plan): number {
  const streams = new Streams(seed);
  const phases = { warmUpMs: Number(params['warmUpMs']), chaosMs: Number(params['chaosMs']) };
  return operationsOf(
    busyAround((name) => streams.stream(name), phases, clients, momentsOf(faults)),
  );
}

export async function run({ count }: { readonly count: number }): Promise<Table[]> {
  const scenarios = packs.flatMap(({ lab, scenarios: all }) =>
    all.filter(({ name, isChaos }) => (lab === undefined ? name.endsWith('/chaos') : isChaos)),
  );
  const rows = [];
  for (const scenario of scenarios) {
    const plans: Plan[] = [];
    let events = 0;
    for (let seed = 1; seed <= count; seed++) {
      const { plan, result } = await runPassing(scenario, seed);
      plans.push(plan);
      events += result.events;
    }
    const operations = sum(plans, ({ clients }) => operationsOf(clients));
    const canFollow = operations > 0 && !('load' in scenario.params.shape);
    rows.push([
      scenario.name,
      Math.round(events / sum(plans, ({ faults }) => faults.length)),
      canFollow ? `${Math.round((100 * sum(plans, followingOperations)) / operations)}%` : '',
    ]);
  }
  const columns = ['scenario', 'events per planned fault', 'operations kept if they followed'];
  return [{ title: `The chaos scenarios, with ${count} seeds each`, columns, rows }];
}
