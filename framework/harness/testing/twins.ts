/**
 * Generates small programs whose right verdict is known. Senders deliver items to a store, which
 * must keep each item exactly once. One twin of a program is correct under all faults. The other
 * has one weak step, which a single fault of a known kind exposes.
 */
import * as fc from 'fast-check';
import type { Env } from '../../../sim/index.ts';
import type { AutoFaults } from '../../definitions/define/auto-faults.ts';
import { defineScenario, type Scenario } from '../../definitions/define/scenario.ts';
import type { Tester } from '../../definitions/define/tester.ts';

/** Each weak step, with settings of `autoFaults` under which one fault exposes it. */
const WEAKNESSES = [
  ['never retries', { loss: true }],
  ['stores every copy', { loss: true }],
  ['stores every copy', { duplicate: true }],
  ['knows only the latest item', { duplicate: true }],
  ['knows only the latest item', { delay: true }],
  ['checks before it waits', { duplicate: true }],
  ['trusts an old lease', { pause: true }],
  ['starts empty', { crash: true }],
  ['never syncs', { crash: true, unsynced: true }],
  ['marks before it writes', { crash: true, unsynced: true }],
] as const satisfies readonly (readonly [string, AutoFaults])[];

export interface TwinSpec {
  readonly weakness: (typeof WEAKNESSES)[number];
  /** True if the other default kinds of fault are on too. */
  readonly hasOtherFaults: boolean;
  /** `planned` clients read their items from the plan, from which shrinking can remove them. */
  readonly sender: 'clients' | 'planned' | 'tester';
  /** The number of clients, or of the tester's concurrent tasks. */
  readonly senders: number;
  readonly itemsPerSender: number;
  /** True if clients send one-way messages, which the store acknowledges. */
  readonly isOneWay: boolean;
  /** The origin of a fault that keeps a spare node down. The final check relies on that fault. */
  readonly premise: 'none' | 'world' | 'every seed' | 'script';
  readonly profile: string;
  readonly ties: 'fifo' | 'random';
  readonly ending: 'heal and ask' | 'heal, wait and ask' | 'ask';
}

export const twinSpecs: fc.Arbitrary<TwinSpec> = fc.noBias(
  fc.record<TwinSpec>({
    weakness: fc.constantFrom(...WEAKNESSES),
    hasOtherFaults: fc.boolean(),
    sender: fc.constantFrom('clients', 'planned', 'tester'),
    senders: fc.integer({ min: 1, max: 2 }),
    itemsPerSender: fc.integer({ min: 2, max: 3 }),
    isOneWay: fc.boolean(),
    premise: fc.constantFrom('none', 'world', 'every seed', 'script'),
    profile: fc.constantFrom('lab-reliable', 'lab-steady', 'lan'),
    ties: fc.constantFrom('fifo', 'random'),
    ending: fc.constantFrom('heal and ask', 'heal, wait and ask', 'ask'),
  }),
);

type AnyTester = Tester<unknown, unknown>;

/** The weak step of a twin. Undefined for the correct twin. */
type Weakness = TwinSpec['weakness'][0] | undefined;

const RETRY_MS = 40;
const LEASE_MS = 10;

function runStore(env: Env, t: AnyTester, spec: TwinSpec, weakness: Weakness): void {
  // A torn write leaves a shorter item.
  const itemsIn = (file: string): string[] => String(env.disk.read(file)).match(/c\d-\d/g) ?? [];
  const isKnown = (item: string): boolean => {
    if (weakness === 'stores every copy') return false;
    if (weakness === 'knows only the latest item') return itemsIn('log').at(-1) === item;
    return itemsIn(weakness === 'marks before it writes' ? 'marks' : 'log').includes(item);
  };
  const waits = ['checks before it waits', 'trusts an old lease'].includes(spec.weakness[0]);
  /** Returns the item once it is durable, or null if the sender must retry. */
  const put = async (item: string): Promise<string | null> => {
    const wasKnown = isKnown(item);
    const leaseEndMs = env.monotonic() + LEASE_MS;
    if (waits) await env.sleep(1);
    const hasLease = env.monotonic() < leaseEndMs;
    if (!hasLease && weakness !== 'trusts an old lease') return null;
    t.expect('the store writes under its lease', hasLease);
    if (!(weakness === 'checks before it waits' ? wasKnown : isKnown(item))) {
      if (weakness === 'marks before it writes') env.disk.append('marks', ` ${item}`);
      env.disk.append('log', ` ${item}`);
    }
    if (weakness !== 'never syncs') await env.disk.fsync('log');
    return item;
  };
  if (weakness === 'starts empty') env.disk.write('log', '');
  env.serve({ put, list: () => itemsIn('log') });
  env.receive({ put: async (item: string, from) => env.send(from, 'stored', await put(item)) });
}

/** Sends each item until `send` returns it. */
async function deliver(
  items: readonly string[],
  weakness: Weakness,
  send: (item: string) => Promise<unknown>,
  clock: Pick<Env, 'sleep'>,
): Promise<void> {
  for (const item of items) {
    if (weakness === 'never retries') await send(item);
    else while ((await send(item)) !== item) await clock.sleep(RETRY_MS);
  }
}

function senderOf(env: Env, { isOneWay }: TwinSpec): (item: string) => Promise<unknown> {
  if (!isOneWay) return (item) => env.call('store', 'put', item, { timeoutMs: RETRY_MS });
  const stored = new Set<string>();
  env.receive({ stored: (item: string) => void stored.add(item) });
  return async (item) => {
    env.send('store', 'put', item);
    await env.sleep(RETRY_MS);
    return stored.has(item) ? item : undefined;
  };
}

/** Builds one twin. The two twins have the same name and nodes, so each runs the other's plans. */
export function twinOf(spec: TwinSpec, twin: 'correct' | 'weak'): Scenario {
  const { sender, premise, profile, ties, ending } = spec;
  const weakness = twin === 'weak' ? spec.weakness[0] : undefined;
  const ids = Array.from({ length: spec.senders }, (_, i) => `c${i}`);
  const itemsOf = (id: string): string[] =>
    Array.from({ length: spec.itemsPerSender }, (_, i) => `${id}-${i}`);
  const outage = { id: 'outage', kind: 'crash', node: 'spare', atMs: 0 } as const;
  return defineScenario({
    name: 'twin',
    description: 'a store keeps each item exactly once',
    autoFaults: { ...(!spec.hasOtherFaults && { all: false }), ...spec.weakness[1] },
    world: { profile, ties, faults: premise === 'world' ? [outage] : [] },
    plan: (stream) =>
      premise === 'every seed' ? { faults: [{ ...outage, atMs: stream('at').below(5) }] } : {},
    clients: () =>
      (sender === 'planned' ? ids : []).map((id) => {
        return { id, settings: {}, intents: itemsOf(id).map((op) => ({ op })) };
      }),
    setup(t) {
      const addSender = (id: string, items: readonly string[]): void =>
        t.addClient(id, (env) => deliver(items, weakness, senderOf(env, spec), env));
      t.addNode('store', (env) => runStore(env, t, spec, weakness));
      if (premise !== 'none') t.addNode('spare', (env) => env.show({ isUp: true }));
      if (sender === 'clients') for (const id of ids) addSender(id, itemsOf(id));
      for (const { id, intents } of t.clients) {
        const items = intents.map(({ op }) => op);
        addSender(id, items);
      }
    },
    async run(t) {
      if (premise === 'script') t.crash('spare');
      if (premise !== 'none') await t.sleep(5);
      const send = (item: string): Promise<unknown> => t.call('store', 'put', item);
      if (sender !== 'tester') await t.clientsDone();
      else await Promise.all(ids.map((id) => deliver(itemsOf(id), weakness, send, t)));
      const isSpareUp = t.world.shown.get('spare')?.get('isUp') === true;
      if (ending !== 'ask') t.heal();
      if (ending === 'heal, wait and ask') await t.sleep(100);
      let log: unknown;
      while ((log = await t.call('store', 'list', null)) === undefined) await t.sleep(RETRY_MS);
      const isExact = (log as string[]).toSorted().join() === ids.flatMap(itemsOf).join();
      t.expect('the store alone has each item once', isExact && !isSpareUp);
    },
  });
}
