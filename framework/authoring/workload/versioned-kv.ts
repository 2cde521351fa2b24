import { z } from 'zod';
import type { VersionedGetOutput, VersionedPutOutput } from '../../../porcupine-ts/index.ts';
import type { Env, Random } from '../../../sim/index.ts';
import type { ClientPlan, Intent } from '../../definitions/define/plan.ts';
import type { Tester } from '../../definitions/define/tester.ts';
import { AWKWARD_KEYS, AWKWARD_VALUES, labInput } from './awkward-inputs.ts';
import { endingAt, endOf, patienceSettings } from '../../definitions/define/clients.ts';
import {
  drawKeyed,
  keyedIntent,
  runKeyed,
  type KeyedIntent,
  type KeyedOperations,
  type KeyedWork,
} from './keyed.ts';
import { labWorld, type ExperimentSupport } from '../../definitions/define/experiment-support.ts';
import { sharePpm } from '../../harness/experiment/amounts.ts';
import { forwardMethods } from './forward-methods.ts';
import {
  KV_OPERATIONS,
  operationsOf,
  outputOf,
  rejectUndeclared,
  wrapOperations,
  type KvLab,
  type KvMethods,
} from '../../definitions/define/kv-operations.ts';

/** A client of a versioned store, in which each put names the version that it replaces. */
export interface VersionedClerk {
  get(key: string): Promise<VersionedGetOutput>;
  put(key: string, value: string, version: number): Promise<VersionedPutOutput['err']>;
}

/**
 * The schema of a planned operation. By default, a put uses the last version that its client
 * saw, so it stays meaningful when shrinking removes other operations.
 */
export const kvIntent: z.ZodType<KeyedIntent<string>> = keyedIntent(
  Object.keys(KV_OPERATIONS),
  true,
);

/** The parameters that decide which operations are gets. */
export interface ReadParams {
  readonly clients: number;
  /** The share of gets, such as `90%` or `0.9`. Default: half. */
  readonly reads?: string | number | undefined;
}

const SHARE = 'expected a share of at most 100%, such as 90% or 0.9';

/** The schema of {@link ReadParams.reads}. */
export const readsField: z.ZodOptional<z.ZodType<string | number>> = z
  .union([z.string(), z.number()], SHARE)
  .refine((reads) => sharePpm(String(reads)) !== undefined, SHARE)
  .optional()
  .describe(
    "share of gets among a client's operations, by default 50%; in an experiment, the last of " +
      'several clients only reads, unless this is 0',
  );

/** Draws the operations of one client. By default, all of the lab's are equally likely. */
export function drawKvOperations(
  lab: KvLab,
  random: Random,
  work: KeyedWork & Pick<ReadParams, 'reads'>,
): Intent[] {
  const ops = operationsOf(lab);
  const intents = drawKeyed(random, ops, work);
  const ppm = sharePpm(String(work.reads));
  if (ppm === undefined) return intents;
  const others = ops.filter((op) => op !== 'get');
  return intents.map((intent, i) => ({
    ...intent,
    op: random.chance(ppm, 1e6) ? 'get' : others[i % others.length]!,
  }));
}

/**
 * Returns true for the client of an experiment that only reads. A client that writes blocks at a
 * deposed leader and then leaves it, so it would never get a stale reply.
 */
export function isReader({ id }: ClientPlan, { clients, reads }: ReadParams): boolean {
  return clients > 1 && id === `c${clients - 1}` && sharePpm(String(reads)) !== 0;
}

/** Turns all operations of a client into gets. */
export function withOnlyGets(client: ClientPlan): ClientPlan {
  return { ...client, intents: client.intents.map((intent) => ({ ...intent, op: 'get' })) };
}

/** The load of an experiment on a versioned store. */
export const kvExperiment: ExperimentSupport<ReadParams & { readonly keys: number }> = {
  startsOnTime: true,
  rate: 100,
  world: labWorld,
  paramsFor: () => ({ keys: 3, reads: '50%' }),
  settings: ({ params, plan }) => {
    const reader = plan.clients.find((client) => isReader(client, params));
    const exception = reader === undefined ? '' : ` (${reader.id} only reads)`;
    return { keys: params.keys, reads: `${params.reads}${exception}` };
  },
  adaptClient: (client, timeMs, params) =>
    endingAt(isReader(client, params) ? withOnlyGets(client) : client, timeMs),
};

/** Returns a clerk's operations, each of which uses the last version that this client saw. */
export function kvOperationsOf(
  t: Pick<Tester<unknown, unknown>, 'skipCheck' | 'plan'>,
  clerk: VersionedClerk,
): KeyedOperations<string> {
  const known = new Map<string, number>();
  const methods = clerk as unknown as KvMethods;
  const performer =
    (op: string): KeyedOperations<string>[string] =>
    async (key, value, version = known.get(key) ?? 0) => {
      if (methods[op] === undefined) {
        // With fewer calls, this clerk would look slower than one that has the operation.
        const isReplaced = op !== 'get';
        const effect = isReplaced ? '; gets ran in its place, so this is a different workload' : '';
        t.skipCheck(`the operation ${op}`, `the clerk has no such method${effect}`);
        if (isReplaced) await performer('get')(key, value);
        return;
      }
      const [operation, args] = [KV_OPERATIONS[op]!, { key, value, version }];
      const output = outputOf(
        operation,
        await methods[op](...operation.args.map((name) => args[name])),
      );
      if (typeof output['version'] === 'number') known.set(key, output['version']);
      else if (op === 'put' && output.err === 'OK') known.set(key, version + 1);
    };
  return Object.fromEntries(Object.keys(KV_OPERATIONS).map((op) => [op, performer(op)]));
}

/**
 * Adds a client that executes its planned operations.
 * @param makeClerk creates the clerk, which should retry for as long as the client's settings say
 * @param isOver returns true to stop early
 */
export function addKvClient(
  t: Pick<
    Tester<unknown, unknown>,
    'intentsOf' | 'settingsOf' | 'addClient' | 'skipCheck' | 'plan'
  >,
  client: ClientPlan,
  makeClerk: (env: Env, settings: z.output<typeof patienceSettings>) => VersionedClerk,
  isOver?: () => boolean,
): void {
  const intents = t.intentsOf(client, kvIntent);
  const { untilMs, ...ofClerk } = client.settings;
  const settings = t.settingsOf({ ...client, settings: ofClerk }, patienceSettings);
  t.addClient(client.id, (env) => {
    const stops = untilMs === undefined ? isOver : (): boolean => env.monotonic() >= endOf(client);
    return runKeyed(env, kvOperationsOf(t, makeClerk(env, settings)), intents, stops);
  });
}

/** Wraps a clerk so that the results of its puts are counted in the run's activity. */
export function countedClerk(
  t: Pick<Tester<unknown, unknown>, 'count' | 'probe'>,
  clerk: VersionedClerk,
): VersionedClerk {
  return forwardMethods(clerk, {
    async put(key, value, version) {
      const outcome = await clerk.put(key, value, version);
      t.count(outcome);
      if (outcome === 'ErrMaybe') t.probe('a put answered ErrMaybe');
      return outcome;
    },
  });
}

/**
 * Wraps a clerk so that its operations are counted and recorded for the linearizability check.
 * @param acknowledged called with the new version after each put that returns OK
 */
export function recordedClerk(
  t: Pick<Tester<unknown, unknown>, 'record' | 'count' | 'probe'>,
  env: Env,
  clerk: VersionedClerk,
  acknowledged: (key: string, version: number) => void = () => {},
): VersionedClerk {
  const recorded = wrapOperations(clerk, (op, args, call) =>
    t.record(env, { op, ...args }, call, (result) => {
      if (op === 'put' && result === 'OK') acknowledged(args.key, args.version + 1);
      // The model rejects an empty result, whereas it allows a missing one.
      return outputOf(KV_OPERATIONS[op]!, result) ?? {};
    }),
  );
  return countedClerk(
    t,
    forwardMethods(clerk, recorded, (_, name) => () => rejectUndeclared(name)),
  );
}

/**
 * Sends puts with unusual keys and with current, past and future versions. An ordinary client never
 * sends a future version.
 */
export async function putAtAnyVersion(
  t: Pick<Tester<unknown, unknown>, 'skips' | 'hasReplacedLayers'>,
  { id, random }: Env,
  clerk: VersionedClerk,
  puts: number,
): Promise<void> {
  for (let i = 0; i < puts; i++) {
    const [key, offset] = [labInput(t, random.pick(AWKWARD_KEYS)), random.between(-2, 2)];
    if (t.skips(`${id} put ${i + 1}`)) continue;
    const { version } = await clerk.get(key);
    await clerk.put(key, i % 3 === 0 ? '' : `${i}`, Math.max(0, version + offset));
  }
}

/**
 * Sends every kind of request that the lab's table of results has: gets and puts of unusual keys
 * and values, of keys that exist and that do not, and with current, past and future versions.
 */
export async function sendAnyRequests(
  t: Pick<Tester<unknown, unknown>, 'skips' | 'hasReplacedLayers'>,
  { id, random }: Env,
  clerk: VersionedClerk,
  puts: number,
): Promise<void> {
  for (let i = 0; i < puts; i++) {
    const isNew = random.chance(1, 3);
    const key = isNew
      ? `new/${random.below(puts)}`
      : labInput(t, random.pick([...AWKWARD_KEYS, 'a\nb']));
    const offset = random.pick(isNew ? [0, 1, 1, 1] : [-1, 0, 0, 1]);
    const value = labInput(t, random.pick(AWKWARD_VALUES));
    if (t.skips(`${id} put ${i + 1}`)) continue;
    const { version } = await clerk.get(key);
    await clerk.put(key, value, Math.max(0, version + offset));
  }
}
