/**
 * A workload for geo-replicated stores. Each client is one session at a site, such as a datacenter.
 * The values of one key are unique, so the history reveals which write each read returned.
 */
import { z } from 'zod';
import type { Env, NodeOptions, Random } from '../../../sim/index.ts';
import { fleet } from '../../definitions/define/fleet.ts';
import type { Hint } from '../../pack/pack.ts';
import type { ClientPlan, Intent } from '../../definitions/define/plan.ts';
import type { Tester } from '../../definitions/define/tester.ts';
import type { Check } from '../../definitions/define/check.ts';
import {
  type CausalInput,
  finalValueProblem,
  LEVEL_CHECK,
  satisfiesLevel,
} from './causal-history.ts';
import { drawClients, remainingIntents } from '../../definitions/define/clients.ts';
import { workFields } from './keyed.ts';
import { type ClientLoad, loadOfClient, type Workload } from './workload.ts';
import { checkedResult } from '../../definitions/judge/checked-result.ts';
import { noteLateness } from '../../definitions/define/lateness.ts';
import { valueText } from '../../common/value-text.ts';

/**
 * A client session of a store in which every key starts as null. Each method's `site` argument is
 * the index of the site (datacenter) to send the operation to. The client's node has the label
 * `site`, which holds the site of the client's first operation.
 */
export interface CausalClerk {
  read(key: string, site: number): Promise<string | null>;
  write(key: string, value: string, site: number): Promise<void>;
  /** Reads several keys from one causally consistent state. Required if snapshots are enabled. */
  snapshot?(keys: readonly string[], site: number): Promise<readonly (string | null)[]>;
}

/** A place at which clients use the store. */
export interface Site {
  readonly name: string;
  /** The `region` label of the site's clients, which sets their latency on the `wan` network. */
  readonly region: string;
  /**
   * If true, the site has no ordinary clients, and is read only by the check at the end of the run.
   * Such sites must be listed last. Default: false.
   */
  readonly isAuditOnly?: boolean;
}

/** Options of {@link causalWorkload}. `P` is the type of the system's parameters. */
export interface CausalOptions<P> {
  sites(params: P): readonly Site[];
  /** True if a client may move to another site between two operations. Default: false. */
  readonly canMove?: boolean;
  /** Returns true if clients may read several keys at once. Default: false. */
  hasSnapshots?(params: P): boolean;
  /** The checks on the history. Default: it must be causal+; see {@link satisfiesLevel}. */
  readonly checks?: readonly Check[];
}

const timeMs = z.number().min(0).max(3_600_000);
const common = {
  site: z.int().min(0),
  /** The earliest time at which the operation may start, in ms. */
  atMs: timeMs.default(0),
  /** The pause after the operation. */
  thinkMs: timeMs.default(0),
};
const intentSchema = z.discriminatedUnion('op', [
  z.strictObject({ op: z.literal('read'), key: z.string(), ...common }),
  z.strictObject({
    op: z.literal('write'),
    key: z.string(),
    value: z.string().optional(),
    ...common,
  }),
  z.strictObject({ op: z.literal('snapshot'), keys: z.array(z.string()).min(1), ...common }),
]);

/** The time in which all sites must agree after the last client has finished, in ms. */
const SETTLE_MS = 10_000;
const CONVERGENCE_CHECK = 'all sites converge';
const FINAL_VALUE_CHECK = 'no write is lost';

const hints: readonly Hint[] = [
  {
    checks: [LEVEL_CHECK],
    guarantee: 'a read reflects every write that the consistency level orders before it',
    source: 'Terry et al., "Session Guarantees for Weakly Consistent Replicated Data", 1994',
    tests: [],
    questions: [
      'Can a write become visible at a site before a write that its author had seen?',
      'Do reads, and not only writes, add to what a client depends on?',
      'Is the timestamp of a write greater than that of every write that its author had seen?',
    ],
  },
  {
    checks: [CONVERGENCE_CHECK, FINAL_VALUE_CHECK],
    guarantee: 'once the writes have stopped, all sites return the same, most recent value',
    source: "the system's handout",
    tests: [],
    questions: [
      'Which message, if it is lost or late, leaves an old value in place forever?',
      'Do two sites choose the same winner if they receive two writes in different orders?',
    ],
  },
];

/**
 * Returns a workload of reads and writes at several sites. Its audit reads every key at every site
 * until the sites agree, and then checks that the agreed values were not overwritten.
 */
export function causalWorkload<P>(options: CausalOptions<P>): Workload<ClientLoad, CausalClerk> {
  const { canMove = false, checks = [satisfiesLevel(() => 'causal+')] } = options;
  // A workload receives all parameters of its system, although its type names only its own.
  const settingsOf = (params: ClientLoad): Settings => ({
    sites: options.sites(params as P).filter(({ isAuditOnly }) => isAuditOnly !== true),
    hasSnapshots: options.hasSnapshots?.(params as P) ?? false,
    canMove,
  });
  return {
    params: workFields,
    checks,
    hints,
    drawClients: (stream, params, needs = {}) =>
      drawClients(stream, params.clients, (random, i) => {
        const isReader = i === 0 && needs.hasReader === true;
        return drawSession(random, loadOfClient(params, i, needs), settingsOf(params), i, isReader);
      }),
    inputs: ({ keys }) => ({ names: fleet('k', keys) }),
    repeat: withValueOfOtherKeys,
    addClient: (t, client, connect) => addSession(t, client, connect, settingsOf(t.params)),
    audit: (t, connect) => auditSites(t, connect, options.sites(t.params as P)),
    minimumActivity: ({ clients, operations }) => ({ operations: clients * operations }),
  };
}

/** The site and the operations of a client in a scripted plan. */
export type ScriptedSession = readonly [site: number, ...intents: Intent[]];

/** Returns the clients `c0`, `c1`, ... of a scripted plan, each with its site and operations. */
export function scriptedSessions(...sessions: readonly ScriptedSession[]): ClientPlan[] {
  return sessions.map(([site, ...intents], i) => {
    return { id: `c${i}`, settings: {}, intents: intents.map((intent) => ({ site, ...intent })) };
  });
}

interface Settings {
  readonly sites: readonly Site[];
  readonly canMove: boolean;
  readonly hasSnapshots: boolean;
}

function drawSession(
  random: Random,
  { operations, keys, thinkMs }: ClientLoad,
  { sites, canMove, hasSnapshots }: Settings,
  index: number,
  isReader: boolean,
): Intent[] {
  const ops = ['read', 'read', ...(isReader ? [] : ['write', 'write'])];
  if (hasSnapshots) ops.push('snapshot');
  let site = index % sites.length;
  return Array.from({ length: operations }, (_, i) => {
    if (canMove && i > 0 && random.chance(1, 8)) site = random.below(sites.length);
    const op = random.pick(ops);
    const chosen = random.shuffle(fleet('k', keys)).slice(0, 3);
    const target = op === 'snapshot' ? { keys: chosen } : { key: chosen[0]! };
    return { op, ...target, site, thinkMs: random.between(0, thinkMs) };
  });
}

/** Gives a client's n-th write of every key the same value. The checks allow no more than that. */
function withValueOfOtherKeys(intent: Intent, { id, intents }: ClientPlan, index: number): Intent {
  if (intent.op !== 'write') return intent;
  const earlier = intents
    .slice(0, index)
    .filter((one) => one.op === 'write' && one['key'] === intent['key']);
  return { ...intent, value: `${id}#${earlier.length}` };
}

function addSession(
  t: Tester<unknown, unknown>,
  client: ClientPlan,
  connect: (env: Env) => CausalClerk,
  settings: Settings,
): void {
  const intents = t.intentsOf(client, intentSchema);
  const home = intents[0]?.site ?? 0;
  const problem = intents.map((intent) => intentProblem(intent, home, settings)).find(Boolean);
  if (problem !== undefined) {
    // Add an idle client before rejecting the plan, because the plan's faults may name the client.
    t.addClient(client.id, () => {});
    return t.refuse(`${client.id} ${problem}`);
  }
  const run = async (env: Env): Promise<void> => {
    const clerk = connect(env);
    for (const [i, { site, atMs, thinkMs, ...intent }] of remainingIntents(intents)) {
      const lateMs = env.monotonic() - atMs;
      if (atMs > 0) noteLateness(env, lateMs);
      if (lateMs < 0) await env.sleep(atMs - env.monotonic());
      const input =
        intent.op === 'write' ? { ...intent, value: intent.value ?? `${env.id}.${i}` } : intent;
      await t.record(env, input, () => execute(clerk, input, site));
      await env.sleep(thinkMs);
    }
  };
  t.addClient(client.id, run, locatedAt(settings.sites, home));
}

/**
 * Returns why a client cannot perform an operation, or undefined if it can.
 * @param home the site of the client's first operation
 */
function intentProblem(
  { op, site }: { readonly op: string; readonly site: number },
  home: number,
  { sites, canMove, hasSnapshots }: Settings,
): string | undefined {
  if (site >= sites.length) return `uses site ${site}, but the sites are 0 to ${sites.length - 1}`;
  if (site !== home && !canMove) return `moves to site ${site}, but it must stay at site ${home}`;
  if (op !== 'snapshot' || hasSnapshots) return undefined;
  return 'reads a snapshot, but these settings allow only single reads';
}

/** Executes an operation. A read without a value claims that its key has not been written. */
async function execute(clerk: CausalClerk, input: CausalInput, site: number): Promise<object> {
  if (input.op === 'read') return { value: (await clerk.read(input.key, site)) ?? null };
  if (input.op === 'snapshot') {
    const { keys } = input;
    const values = checkedResult('getTransaction', await clerk.snapshot!(keys, site), 'array');
    if (values.length === keys.length) return { values: Array.from(values, (one) => one ?? null) };
    throw new TypeError(
      `getTransaction() must return one value for each of the keys ${valueText(keys)}, ` +
        `not ${valueText(values)}`,
    );
  }
  await clerk.write(input.key, input.value, site);
  return {};
}

function locatedAt(sites: readonly Site[], site: number): NodeOptions {
  return { labels: { region: sites[site]!.region, site: String(site) } };
}

/**
 * Adds one auditing client per site. Each auditor reads all written keys repeatedly, until all
 * sites agree on values that were not overwritten. Disagreement, or agreement on an old value, is a
 * violation only if it lasts for {@link SETTLE_MS}.
 */
async function auditSites(
  t: Tester<unknown, unknown>,
  connect: (env: Env) => CausalClerk,
  sites: readonly Site[],
): Promise<void> {
  const inputs = t.history.lines.map(({ input }) => input as CausalInput);
  const keys = [...new Set(inputs.flatMap((input) => (input.op === 'write' ? [input.key] : [])))];
  const latest = sites.map(() => new Map<string, string | null>());
  const problemOf = (key: string): AuditProblem | undefined => {
    const values = latest.map((results) => results.get(key));
    const [first] = values;
    if (first === undefined || values.some((value) => value !== first)) {
      const list = sites.map(({ name }, i) => `${JSON.stringify(values[i])} at ${name}`).join(', ');
      const message = `${SETTLE_MS} ms after the last write, ${key} is ${list}`;
      return { check: CONVERGENCE_CHECK, message };
    }
    const message = finalValueProblem(t.history.lines, key, first);
    return message === undefined ? undefined : { check: FINAL_VALUE_CHECK, message };
  };
  const deadlineMs = t.world.now() + SETTLE_MS;
  let isSettled = keys.length === 0;
  for (const site of sites.keys()) {
    const poll = async (env: Env): Promise<void> => {
      const clerk = connect(env);
      for (let pauseMs = 100; ; pauseMs = Math.min(2 * pauseMs, 1000)) {
        if (isSettled) return;
        const isLastRound = t.world.now() >= deadlineMs;
        for (const key of keys) {
          const read = (): Promise<string | null> => clerk.read(key, site);
          const value = await t.record(env, { op: 'read', key }, read, (one) => ({
            value: one ?? null,
          }));
          latest[site]!.set(key, value);
        }
        isSettled ||= keys.every((key) => problemOf(key) === undefined);
        if (isLastRound) return;
        await env.sleep(pauseMs);
      }
    };
    t.addClient(`auditor${site}`, poll, locatedAt(sites, site));
  }
  await t.clientsDone();
  const problem = isSettled ? undefined : keys.map(problemOf).find(Boolean);
  if (problem === undefined) return;
  t.expect(problem.check, false, () => ({ message: problem.message, kind: problem.check }));
}

interface AuditProblem {
  readonly check: string;
  readonly message: string;
}
