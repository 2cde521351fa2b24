import * as fc from 'fast-check';
import type { Ties } from '../../../sim/index.ts';
import { withIds, type ListedFault } from '../../../framework/definitions/define/listed-faults.ts';
import {
  DEPOSITIONS,
  type ClientPlan,
  type JsonObject,
  type Plan,
} from '../../../framework/definitions/define/plan.ts';
import type { Scenario } from '../../../framework/definitions/define/scenario.ts';
import { makePlan } from '../../../framework/harness/run/make-plan.ts';
import { isPremise, simplestProfile } from '../../../framework/definitions/define/premises.ts';
import { plannedPremises } from '../../../framework/harness/run/planned-premises.ts';
import { drawn } from './drawn.ts';
import { keepingFailure } from './failure-keeping.ts';
import { thinned } from './thinned.ts';
import { checkCall } from '../run/node-check-call.ts';

/** Arbitraries for parts of a plan. The scenario draws the parts that are not given. */
export interface PlansOptions {
  /** Generates parameters; see {@link paramsOf}. Default: the scenario's defaults. */
  readonly params?: fc.Arbitrary<JsonObject> | undefined;
  /** Generates faults; see {@link faultActions}. */
  readonly faults?: fc.Arbitrary<readonly ListedFault[]> | undefined;
  /**
   * Generates clients; see {@link clientIntents}. The clients that drive the scenario stay, such as
   * the controllers of lab 5, unless you generate some of them too. A client of the scenario that a
   * fault names stays as an idle node.
   */
  readonly clients?: fc.Arbitrary<readonly ClientPlan[]> | undefined;
  readonly profile?: fc.Arbitrary<string> | undefined;
  readonly ties?: fc.Arbitrary<Ties> | undefined;
  readonly streamSeed?: fc.Arbitrary<string> | undefined;
}

/** Replacement seeds for the run's random streams. Shrinking tries each of them in turn. */
const STREAM_SEEDS: readonly string[] = Array.from({ length: 10 }, (_, i) => String(i + 1));

/**
 * Generates plans for a scenario. The scenario draws the parts that `options` does not generate,
 * from a generated seed. `testProperty` needs this only if you want to choose the generators.
 *
 * Plans shrink to fewer faults, clients and operations, to FIFO event order and to a steady
 * network. Shrinking also tries other stream seeds. Removing an item changes the random fate of
 * later messages, so a plan that is stuck with one seed may shrink further with another.
 */
export function plans(scenario: Scenario, options: PlansOptions = {}): fc.Arbitrary<Plan> {
  checkCall('plans', [scenario], options);
  const number = fc.noShrink(fc.noBias(fc.nat(999_999_999)));
  return keepingFailure(
    fc
      .tuple(number, options.params ?? fc.constant({}))
      .chain(([n, params]) =>
        simplifying(scenario, makePlan(scenario, `generated-${n}`, { params }), options),
      ),
  );
}

/** Generates `plan` with the parts that `options` replaces, and shrinks it to simpler plans. */
export function simplifying(
  scenario: Scenario,
  plan: Plan,
  options: PlansOptions,
): fc.Arbitrary<Plan> {
  const premises = plannedPremises(scenario, plan);
  const optional = plan.faults.filter((fault) => !isPremise(fault, premises));
  const withPremises = (some: Plan['faults']): Plan['faults'] =>
    plan.faults.filter((fault) => some.includes(fault) || !optional.includes(fault));
  // Only the default network delivers old requests after a restart, whatever its profile says.
  const { restartCancels, ...network } = plan.network ?? {};
  const chosen = options.profile !== undefined && restartCancels !== undefined && { network };
  return fc
    .record({
      faults: options.faults?.map((list) => withIds(list)) ?? thinned(optional).map(withPremises),
      clients:
        options.clients === undefined
          ? fc.tuple(...plan.clients.map(fewerIntents))
          : withDrawnClients(options.clients, scenario, plan),
      ties: options.ties ?? drawn<Ties>(plan.ties, 'fifo'),
      profile: options.profile ?? drawn(plan.profile, simplestProfile(plan, premises)),
      streamSeed: options.streamSeed ?? drawn(plan.streamSeed, ...STREAM_SEEDS),
    })
    .map((made) => ({
      ...plan,
      ...chosen,
      ...made,
      clients: withoutIdle(made, plan),
      derivation: 'varied',
    }));
}

/** Adds the plan's drivers to a test's own clients, and its other clients without operations. */
function withDrawnClients(
  own: fc.Arbitrary<readonly ClientPlan[]>,
  scenario: Scenario,
  plan: Plan,
): fc.Arbitrary<ClientPlan[]> {
  const isDriver = (client: ClientPlan): boolean => scenario.isDriver?.(client) === true;
  const others = plan.clients.map((client) =>
    isDriver(client) || client.id === DEPOSITIONS
      ? fewerIntents(client)
      : fc.constant({ ...client, intents: [] }),
  );
  return fc
    .tuple(own, fc.tuple(...others))
    .map(([given, rest]) => [
      ...given,
      ...rest
        .filter(({ id }) => !given.some((client) => client.id === id))
        .map((client) =>
          isDriver(client) && given.some(isDriver) ? { ...client, intents: [] } : client,
        ),
    ]);
}

function fewerIntents(client: ClientPlan): fc.Arbitrary<ClientPlan> {
  return thinned(client.intents).map((intents) => ({ ...client, intents }));
}

/**
 * Removes the clients that have no operations and that no fault names. A client that the scenario
 * drew without operations stays, because the scenario reads its settings.
 */
function withoutIdle(
  { clients, faults }: Pick<Plan, 'clients' | 'faults'>,
  original: Plan,
): readonly ClientPlan[] {
  const isNamed = (id: string): boolean =>
    faults.some(({ id: _id, ...action }) => mentions(action, id)) ||
    clients.some((one) => one.id === DEPOSITIONS && mentions([one.settings, one.intents], id));
  const wasIdle = (id: string): boolean =>
    original.clients.some((client) => client.id === id && client.intents.length === 0);
  return clients.filter(({ id, intents }) => intents.length > 0 || isNamed(id) || wasIdle(id));
}

function mentions(value: unknown, word: string): boolean {
  if (typeof value !== 'object' || value === null) return value === word;
  return Object.values(value).some((part) => mentions(part, word));
}
