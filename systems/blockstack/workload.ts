/** The workload: users register and change names, and also submit invalid operations. */
import { z } from 'zod';
import {
  type ClientLoad,
  drawClients,
  type Intent,
  type SystemParams,
  type Workload,
  workFields,
  remainingIntents,
} from '../../framework/authoring/index.ts';
import { MINERS, NAME_NODES } from './nodes.ts';
import { LEVEL_LIES } from './relay.ts';
import type { User } from './user.ts';
import { sleepUntil, startField } from '../../framework/definitions/define/follow-faults.ts';

export type BlockstackParams = SystemParams<
  { readonly miners: number; readonly blockMs: number },
  ClientLoad
>;

/**
 * The operations that a user's plan may contain. The following attacks must have no effect:
 * - `steal`: tries to transfer the name that c0 owns to this user.
 * - `held-update`: gives the relay an update, which the relay submits only after it has expired.
 * - `forged-transfer`: submits a transfer that the name's owner has not signed.
 * - `register-taken`: tries to register a name that already has an owner.
 * - `update-revoked`: tries to update a revoked name.
 * - `copy`: tells the relay to submit its own copy of every registration first.
 *
 * The attack `outrun` does succeed. It tells the relay to hold the next registration back, and to
 * preorder and register the revealed name itself.
 */
const OPS = [
  'register',
  'update',
  'transfer',
  'revoke',
  'verify',
  'lookup',
  'steal',
  'held-update',
  'forged-transfer',
  'register-taken',
  'update-revoked',
  'copy',
  'outrun',
] as const;

/** The operations that only a name's owner can perform. */
const CHANGES: ReadonlySet<string> = new Set(['update', 'transfer', 'revoke']);

const intentSchema = z.strictObject({
  op: z.enum(OPS),
  /** The name to operate on. Default: the user's own name. */
  name: z.string().optional(),
  /** The zone file of an update. Default: a unique one. */
  zone: z.string().optional(),
  node: z.enum(NAME_NODES).default('n0'),
  via: z.enum([...MINERS, 'x0']).default('m0'),
  lie: z.enum(LEVEL_LIES).default('none'),
  thinkMs: z.number().min(0).max(3_600_000).default(0),
  atMs: startField,
});

function perform(
  user: User,
  id: string,
  zone: string,
  intent: z.output<typeof intentSchema>,
): Promise<unknown> {
  const { op, name = `${id}.id`, lie } = intent;
  const actions: Readonly<Record<typeof op, () => Promise<unknown>>> = {
    register: () => user.register(name, intent),
    update: () => user.update(name, zone, intent),
    transfer: () => user.change({ op: 'transfer', name, to: 'heir' }, { owner: 'heir' }, intent),
    revoke: () => user.change({ op: 'revoke', name }, { isRevoked: true }, intent),
    verify: () => user.verify(lie, intent),
    lookup: () => user.lookup(name, intent),
    steal: () => user.attempt({ op: 'transfer', name: 'c0.id', to: id }, intent, false),
    'held-update': () => user.attempt({ op: 'update', name, zoneHash: 'stale' }, intent, true),
    'forged-transfer': () => user.forgeTransfer(name, intent),
    'register-taken': () => user.registerTaken(name, intent),
    'update-revoked': () => user.attempt({ op: 'update', name, zoneHash: 'late' }, intent, false),
    copy: () => user.call('x0', 'copy', {}),
    outrun: () => user.call('x0', 'outrun', {}),
  };
  return actions[op]();
}

/** Lets a user who has transferred or revoked its name register a new one for further changes. */
function withNewNames(user: string, intents: readonly Intent[]): Intent[] {
  let name = `${user}.id`;
  let isOwner = true;
  return intents.map((intent, i) => {
    if (!CHANGES.has(intent.op)) return intent;
    const op: string = isOwner ? intent.op : 'register';
    if (!isOwner) name = `${user}-${i}.id`;
    isOwner = op !== 'transfer' && op !== 'revoke';
    return { ...intent, op, name };
  });
}

export const nameWorkload: Workload<ClientLoad, User> = {
  params: workFields,
  checks: [],
  drawClients: (stream, { clients, operations, thinkMs }) =>
    drawClients(stream, clients, (random, user) => {
      const route = { node: NAME_NODES[user % NAME_NODES.length]!, via: random.pick(MINERS) };
      const later = [
        'update',
        'update',
        'verify',
        'verify',
        'transfer',
        'revoke',
        ...(user > 0 ? ['steal'] : []),
      ];
      const intents = Array.from({ length: operations }, (_, i) => ({
        op: i === 0 ? 'register' : random.pick(later),
        lie: random.pick(['none', 'operations', 'hash']),
        thinkMs: random.between(0, thinkMs),
        ...route,
      }));
      return withNewNames(`c${user}`, intents);
    }),
  inputs: () => ({ names: ['same.id', 'same zone'] }),
  // Users compete for one name, and its owner publishes the same zone file again.
  repeat: (intent) => ({ ...intent, name: 'same.id', zone: 'same zone' }),
  addClient(t, client, connect) {
    const intents = t.intentsOf(client, intentSchema);
    t.addClient(client.id, async (env) => {
      const user = connect(env);
      for (const [i, intent] of remainingIntents(intents)) {
        await sleepUntil(env, intent.atMs);
        const { op, name = `${env.id}.id`, zone = `zone ${env.id}.${i}` } = intent;
        if (CHANGES.has(op) && !user.canChange(name)) {
          t.count('skipped changes');
          continue;
        }
        await t.record(
          env,
          { op, name },
          () => perform(user, env.id, zone, intent),
          () => ({}),
          op === 'copy' ? 'let the relay copy registrations' : `${op} ${name}`,
        );
        await env.sleep(intent.thinkMs);
      }
    });
  },
  // Skip the usual final read of all data, because `BlockstackObserver` checks the name nodes.
  audit: () => Promise.resolve(),
  // Require only half of the planned operations. A fork of more than ten blocks stops a name node,
  // and its users then cannot finish.
  minimumActivity: ({ clients, operations }) => ({ operations: (clients * operations) / 2 }),
};
