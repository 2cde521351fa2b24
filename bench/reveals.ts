/**
 * Prints which known bugs each kind of fault exposes on its own. Run `npm run bench:reveals`. It
 * considers the lab 3 bugs that list a chaos scenario or `raft/everything-5`. A bug counts for a
 * fault kind if `raft/everything-5` catches it with only that kind, in the first eight seeds that
 * contain it, and misses it without faults. Progress is printed to stderr.
 */
import { packs } from '../scenarios/catalogue.ts';
import type { JsonObject, Plan } from '../harness/define/plan.ts';
import { Registry } from '../harness/define/registry.ts';
import { userModules } from '../scenarios/node-catalogue.ts';
import { makePlan } from '../harness/run/make-plan.ts';
import { Target } from '../harness/run/node-target.ts';
import { faultKinds } from '../sim/index.ts';
import { formatTable } from './table.ts';

const SCENARIO = 'raft/everything-5';
const PLANS = 8;
const MOST_SEEDS = 400;

const registry = new Registry(packs);
const scenario = registry.scenario(SCENARIO);
const specimens = registry.specimens.filter(
  ({ lab, scenarios }) =>
    lab === 3 && scenarios.some((name) => name === SCENARIO || registry.scenario(name).isChaos),
);

/** Returns otherwise fault-free settings. `limp` needs hardware on which work takes time. */
function worldOf(kind: string): object {
  const hardware = kind === 'limp' ? 'server' : 'ideal';
  return { profile: 'lan', disk: 'lossy', clocks: 'perfect', hardware };
}

function plansWith(kind: string): Plan[] {
  const params: JsonObject =
    kind === 'clock' ? { faults: 'clocks' } : { faults: 'swarm', only: kind };
  const plans: Plan[] = [];
  for (let seed = 1; plans.length < PLANS && seed <= MOST_SEEDS; seed++) {
    const plan = makePlan(scenario, String(seed), { params, ...worldOf(kind) });
    if (plan.faults.some((fault) => fault.kind === kind)) plans.push(plan);
  }
  return plans;
}

function quietPlans(kind: string): Plan[] {
  return Array.from({ length: PLANS }, (_, i) =>
    makePlan(scenario, String(i + 1), { ...worldOf(kind), faults: [] }),
  );
}

/**
 * Returns the ids of the bugs that the plans expose. Throws if the reference implementation fails.
 */
async function caughtIn(plans: readonly Plan[]): Promise<string[]> {
  const caught: string[] = [];
  for (const id of [undefined, ...specimens.map((specimen) => specimen.id)]) {
    const spec = { scenario: SCENARIO, specimen: id, overrides: {} };
    const target = await Target.open(registry, spec, userModules);
    for (const plan of plans) {
      const { result } = await target.run({ from: { plan }, isTraced: false });
      if (result.verdict === 'pass') continue;
      if (id === undefined)
        throw new Error(`ours does not pass seed ${plan.seed}: ${result.reason}`);
      caught.push(id);
      break;
    }
  }
  return caught;
}

const anyway = new Set(await caughtIn(quietPlans('')));
const limping = new Set(await caughtIn(quietPlans('limp')));
const revealed = new Map<string, string[]>();
for (const kind of faultKinds) {
  const plans = plansWith(kind);
  if (plans.length === 0) continue;
  const without = kind === 'limp' ? limping : anyway;
  const caught = (await caughtIn(plans)).filter((id) => !without.has(id));
  revealed.set(kind, caught);
  process.stderr.write(`${kind}: ${caught.join(', ')}\n`);
}

const all = [...revealed.values()].flat();
const rows = [['kind', 'caught by that kind alone']];
for (const kind of faultKinds) {
  const caught = revealed.get(kind);
  const names = caught?.map((id) =>
    all.filter((other) => other === id).length === 1 ? `**${id}**` : id,
  );
  rows.push([kind, names === undefined ? 'not drawn' : names.join(', ') || 'none']);
}
process.stdout.write(`${formatTable(rows)}\n`);
process.stdout.write(`\nwithout any fault: ${[...anyway].join(', ')}\n`);
const never = specimens.map(({ id }) => id).filter((id) => !anyway.has(id) && !all.includes(id));
process.stdout.write(`in none of these runs: ${never.join(', ')}\n`);
