import { appendModel } from '../../../porcupine-ts/models/append.ts';
import type { Env, Random } from '../../../sim/index.ts';
import type { ClientPlan, Intent } from '../../definitions/define/plan.ts';
import type { DrawStream } from '../../definitions/define/scenario.ts';
import type { Tester } from '../../definitions/define/tester.ts';
import type { Check } from '../../definitions/define/check.ts';
import { linearizable } from '../../definitions/judge/linearizable.ts';
import { drawClients, remainingIntents } from '../../definitions/define/clients.ts';
import { sleepUntil } from '../../definitions/define/follow-faults.ts';
import { drawKeyed, keyedIntent, type KeyedOperations, type KeyedWork } from './keyed.ts';

/** A client of a store that maps keys to strings. Every key starts as the empty string. */
export interface TextClerk {
  get(key: string): Promise<string>;
  /** Required by workloads that put. */
  put?(key: string, value: string): Promise<void>;
  /** Required by workloads that append. If it returns the previous value, that is checked too. */
  append?(key: string, value: string): Promise<string | void>;
}

type Op = keyof TextClerk;

/**
 * The operations of an append workload. Every later read reveals a lost, repeated or reordered
 * write.
 */
export const appendOps: readonly Op[] = ['get', 'append'];

/** Draws the operations of one client, choosing uniformly among `ops`. */
export function drawTexts(random: Random, ops: readonly Op[], work: KeyedWork): Intent[] {
  return drawKeyed(random, ops, work);
}

/** Draws all clients of a plan with {@link drawTexts}. `workFields` defines matching parameters. */
export function drawTextClients(
  stream: DrawStream,
  { clients, ...work }: KeyedWork & { readonly clients: number },
  ops: readonly Op[] = appendOps,
): ClientPlan[] {
  return drawClients(stream, clients, (random) => drawTexts(random, ops, work));
}

/** Draws one client that only reads, and others that read and append. This exposes stale reads. */
export function drawReaderAndWriters(
  stream: DrawStream,
  { clients, ...work }: KeyedWork & { readonly clients: number },
  reader: Partial<KeyedWork> = {},
): ClientPlan[] {
  return drawClients(stream, clients, (random, i) =>
    i === 0
      ? drawTexts(random, ['get'], { ...work, ...reader })
      : drawTexts(random, appendOps, work),
  );
}

/** Checks that the history is linearizable for a store of strings. */
export const textsAreLinearizable: Check = linearizable(appendModel, {
  description: 'the gets, puts and appends are linearizable',
});

/**
 * Adds a client that executes its planned operations and records them for {@link
 * textsAreLinearizable}.
 */
export function addTextClient(
  t: Pick<Tester<unknown, unknown>, 'intentsOf' | 'addClient' | 'record'>,
  client: ClientPlan,
  makeClerk: (env: Env) => TextClerk,
): void {
  const intents = t.intentsOf(client, keyedIntent<Op>(['get', 'put', 'append']));
  t.addClient(client.id, async (env) => {
    const operations = recorded(t, env, makeClerk(env));
    for (const [i, { op, key, value, thinkMs, atMs }] of remainingIntents(intents)) {
      await sleepUntil(env, atMs);
      await operations[op](key, value ?? `${env.id}.${i}`);
      await env.sleep(thinkMs);
    }
  });
}

/** Wraps a clerk so that its operations are recorded in the history. */
export function recorded(
  t: Pick<Tester<unknown, unknown>, 'record'>,
  env: Env,
  clerk: TextClerk,
): KeyedOperations<Op> {
  const write =
    (op: 'put' | 'append') =>
    (key: string, text: string): Promise<unknown> => {
      // The trailing space separates the appended values, so that the checker can split them again.
      const value = `${text} `;
      const work = async (): Promise<string | void> => clerk[op]!(key, value);
      return t.record(env, { op, key, value }, work, (before) =>
        typeof before === 'string' ? { value: before } : {},
      );
    };
  return {
    get: (key) =>
      t.record(
        env,
        { op: 'get', key },
        () => clerk.get(key),
        // A get without a value claims that the key is absent. It must not escape the check.
        (value: string | undefined) => ({ value: value === undefined ? '' : value }),
      ),
    put: write('put'),
    append: write('append'),
  };
}
