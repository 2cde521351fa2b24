/**
 * The workload: clients that read and append, and an administrator that requests membership changes
 * and leadership transfers.
 */
import { z } from 'zod';
import {
  type ClientLoad,
  type ClientPlan,
  drawClients,
  fleet,
  stringWorkload,
  type SystemParams,
  type Tester,
  type TextClerk,
  type Workload,
} from '../../framework/authoring/index.ts';
import { spreadOver } from '../../framework/harness/experiment/load.ts';
import { startField } from '../../framework/definitions/define/follow-faults.ts';
import { type Env, firstRequestNumber, type Random } from '../../sim/index.ts';
import { partOf } from '../parts/transaction.ts';
import type { AdminRequest, Outcome, ReadMode, ReconfigureRequest } from './contract.ts';

/** The parameters that describe the cluster. */
export interface RaftSettings {
  readonly nodes: number;
  readonly replicas: number;
  readonly groups: number;
  readonly electionMs: number;
  readonly heartbeatMs: number;
  readonly reads: ReadMode | 'both';
  readonly changes: number;
  readonly sharesHeartbeats: boolean;
  readonly usesLearners: boolean;
  readonly changesMembers: boolean;
}

export type RaftParams = SystemParams<RaftSettings, ClientLoad>;

/** The default bounds of a client's RPC timeout, which is twice the duration of its last call. */
export const TIMEOUT_MS = { min: 50, max: 600 } as const;
const RETRY_MS = 5;

/** Returns the only node that a client may call now, or undefined if it may call any node. */
export type PinnedNode = () => string | undefined;

/** Sends a request to each node in turn until one serves it. */
class Router {
  private readonly env: Env;
  private readonly nodes: readonly string[];
  /**
   * The index of the node to try first, by method and group. Default: the group's initial leader.
   */
  private readonly positions = new Map<string, number>();
  private readonly pinnedNode: PinnedNode | undefined;
  /**
   * Exceeds the default bound if the election timeout is long. A request needs two round trips,
   * and a leader stays in office as long as each is shorter than an election timeout.
   */
  private readonly maxTimeoutMs: number;
  private timeoutMs: number = TIMEOUT_MS.min;

  constructor(env: Env, { nodes, electionMs }: RaftSettings, pinnedNode?: PinnedNode) {
    this.env = env;
    this.maxTimeoutMs = Math.max(TIMEOUT_MS.max, 2 * electionMs);
    this.pinnedNode = pinnedNode;
    this.nodes = fleet('s', nodes);
  }

  /** Repeats a request until its outcome is final, or `attempts` calls have been made. */
  async call(method: string, request: { group: number }, attempts = Infinity): Promise<Outcome> {
    const { env, nodes, positions } = this;
    const route = `${method} ${request.group}`;
    let position = positions.get(route) ?? request.group % nodes.length;
    for (let attempt = 0; attempt < attempts; attempt++) {
      const node = this.pinnedNode?.() ?? nodes[position]!;
      const outcome = await this.callOnce(node, method, request);
      if (outcome !== undefined && outcome.status !== 'retry') return outcome;
      position = (position + 1) % nodes.length;
      // Remember which node to try first next time. Any member can serve reads, so a reader
      // switches nodes only after a timeout, and not after a `retry` reply.
      if (method !== 'read' || outcome === undefined) positions.set(route, position);
      await env.sleep(RETRY_MS);
    }
    return { status: 'retry' };
  }

  private async callOnce(node: string, method: string, args: object): Promise<Outcome | undefined> {
    const { env, timeoutMs } = this;
    const startedMs = env.monotonic();
    const outcome = (await env.call(node, method, args, { timeoutMs })) as Outcome | undefined;
    // Do not adapt the timeout to a `retry` reply, which is much faster than a served request.
    if (outcome?.status === 'retry') return outcome;
    const tookMs = env.monotonic() - startedMs;
    // A node that is down refuses a call after one round trip, but a request needs two.
    const isRefused = outcome === undefined && tookMs < timeoutMs - 1;
    const nextMs = Math.ceil((isRefused ? 4 : 2) * tookMs);
    this.timeoutMs = Math.min(this.maxTimeoutMs, Math.max(TIMEOUT_MS.min, nextMs));
    return outcome;
  }
}

/** Creates a client. The key `kN` belongs to group N modulo the number of groups. */
export function makeClient(env: Env, settings: RaftSettings, pinnedNode?: PinnedNode): TextClerk {
  const router = new Router(env, settings, pinnedNode);
  const groupOf = (key: string): number => partOf(key, settings.groups);
  const valueOf = (outcome: Outcome): string => {
    if (outcome.status === 'ok') return outcome.value;
    throw new Error(`a read or an append was rejected: ${JSON.stringify(outcome)}`);
  };
  let number = firstRequestNumber(env);
  return {
    async get(key) {
      const { reads } = settings;
      const mode = reads === 'both' ? env.random.pick<ReadMode>(['round', 'lease']) : reads;
      const request = { group: groupOf(key), key, mode };
      return valueOf(await router.call('read', request));
    },
    async append(key, text) {
      const request = { group: groupOf(key), client: env.id, number: ++number, key, text };
      valueOf(await router.call('append', request));
    },
  };
}

const timing = {
  group: z.int().min(0).default(0),
  thinkMs: z.number().min(0).max(3_600_000),
  atMs: startField,
};

/** The schema of one administrator operation: wait for `thinkMs`, and then send a request. */
const adminIntent = z.discriminatedUnion('op', [
  z.strictObject({ op: z.enum(['add', 'remove', 'transfer']), server: z.string(), ...timing }),
  z.strictObject({ op: z.literal('reconfigure'), voters: z.array(z.string()), ...timing }),
]);

/** The arguments of the RPC `admin` or `reconfigure`. */
export type ChangeRequest = AdminRequest | (ReconfigureRequest & { readonly op: 'reconfigure' });

/** Returns the RPC method that serves a request. */
export function methodOf({ op }: ChangeRequest): string {
  return op === 'reconfigure' ? op : 'admin';
}

/** The maximum number of RPCs that the administrator sends for one request before giving up. */
const ADMIN_ATTEMPTS = 60;

const COUNTERS: Readonly<Record<ChangeRequest['op'], string>> = {
  add: 'additions',
  remove: 'removals',
  transfer: 'transfers',
  reconfigure: 'joint changes',
};

/** Returns a function that makes an administrative request, and counts its outcome. */
export function makeAdministrator(
  t: Tester<RaftSettings, unknown>,
  env: Env,
): (request: ChangeRequest) => Promise<Outcome> {
  const router = new Router(env, t.params);
  let number = firstRequestNumber(env);
  return async (request) => {
    const id = { client: env.id, number: ++number };
    const args = { ...request, id };
    const outcome = await router.call(methodOf(request), args, ADMIN_ATTEMPTS);
    if (outcome.status === 'ok') t.count(COUNTERS[request.op]);
    if (outcome.status === 'rejected') t.count('rejected changes');
    return outcome;
  };
}

/** The ID of the plan entry whose operations are episodes, which the scenario itself executes. */
export const EPISODES = 'episodes';

function isAdministrator({ intents }: ClientPlan): boolean {
  return intents.some(({ op }) => op in COUNTERS);
}

/** Gives an administrator's requests fixed times, so that its pauses do not outlast a long run. */
export function withFixedTimes(
  client: ClientPlan,
  timeMs: number,
  _: unknown,
  random: Random,
): ClientPlan {
  return isAdministrator(client)
    ? { ...client, intents: spreadOver(timeMs, client.intents, random) }
    : client;
}

const strings = stringWorkload();

/**
 * The standard read/append workload, plus a client `a0` that requests random membership changes and
 * leadership transfers.
 */
export const raftWorkload: Workload<ClientLoad, TextClerk> = {
  ...strings,
  drawClients(stream, params: RaftParams, needs) {
    const { changes, nodes, groups, warmUpMs, chaosMs } = params;
    const spanMs = Math.max(needs?.spanMs ?? 0, warmUpMs + chaosMs);
    const administrators = drawClients(
      stream,
      Math.min(changes, 1),
      (random) =>
        Array.from({ length: changes }, () => ({
          op: random.pick(['add', 'add', 'remove', 'transfer', 'transfer']),
          server: `s${random.below(nodes)}`,
          group: random.below(groups),
          thinkMs: random.between(0, Math.ceil((2 * spanMs) / changes)),
        })).filter(({ op }) => params.changesMembers || op === 'transfer'),
      { prefix: 'a' },
    );
    return [...strings.drawClients(stream, params, needs), ...administrators];
  },
  addClient(t, client, connect) {
    if (client.id === EPISODES) return;
    if (!isAdministrator(client)) return strings.addClient(t, client, connect);
    const tester = t as Tester<RaftParams, unknown>;
    const intents = t.intentsOf(client, adminIntent);
    const stray = intents.find(({ group }) => group >= tester.params.groups);
    if (stray !== undefined)
      t.refuse(
        `administrator ${client.id} has a request for group ${stray.group}, which does not exist`,
      );
    t.addClient(client.id, async (env) => {
      const administer = makeAdministrator(tester, env);
      for (const { thinkMs, atMs, ...request } of intents) {
        await env.sleep(Math.max(thinkMs, (atMs ?? 0) - t.world.now()));
        await administer(request);
      }
    });
  },
};

/** {@link raftWorkload}, plus a second administrator `j0` that replaces several voters at once. */
export const jointWorkload: Workload<ClientLoad, TextClerk> = {
  ...raftWorkload,
  drawClients(stream, params: RaftParams, needs) {
    const { changes, nodes, groups, warmUpMs, chaosMs } = params;
    const random = stream('joint changes');
    const intents = Array.from({ length: changes }, () => ({
      op: 'reconfigure',
      voters: random.shuffle(fleet('s', nodes)).slice(0, random.between(1, nodes)),
      group: random.below(groups),
      thinkMs: random.between(0, Math.ceil((2 * (warmUpMs + chaosMs)) / changes)),
    }));
    const others = raftWorkload.drawClients(stream, params, needs);
    return changes === 0 ? others : [...others, { id: 'j0', settings: {}, intents }];
  },
};
