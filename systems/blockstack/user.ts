/**
 * Blockstack's client: a user who registers a name, changes it, looks up names and verifies past
 * operations.
 */
import type { Tester } from '../../framework/authoring/index.ts';
import type { Env } from '../../sim/index.ts';
import {
  type Action,
  CONSENSUS_BLOCKS,
  type Level,
  type NameRecord,
  PREORDER_BLOCKS,
  type Resolver,
  type ThinClient,
} from './contract.ts';
import type { Progress } from './nodes.ts';
import type { BlockstackObserver } from './observer.ts';
import type { LevelLie } from './relay.ts';
import { valueText } from '../../framework/common/value-text.ts';
import { canonicalJson } from '../../sim/network/canonical-json.ts';

/** The name of the check on the results of lookups. */
export const LOOKUP_CHECK = "a lookup returns the zone file that the name's owner has published";

/** The nodes to which a user sends its requests. */
export interface Route {
  /** The name node that the user trusts. */
  readonly node: string;
  /** The node to which the user submits transactions: a miner, or the relay. */
  readonly via: string;
}

export class User {
  private readonly env: Env;
  private readonly t: Tester<unknown, unknown>;
  private readonly observer: BlockstackObserver;
  private readonly thinClient: ThinClient;
  /** Creates a resolver that trusts the given name node. */
  private readonly resolverFor: (node: string) => Resolver;
  private readonly resolvers = new Map<string, Resolver>();
  /** The height of the block in which the user's last operation took effect. */
  private lastHeight = 1;

  constructor(
    env: Env,
    t: Tester<unknown, unknown>,
    observer: BlockstackObserver,
    thinClient: ThinClient,
    resolverFor: (node: string) => Resolver,
  ) {
    this.env = env;
    this.t = t;
    this.observer = observer;
    this.thinClient = thinClient;
    this.resolverFor = resolverFor;
  }

  /**
   * Preorders a name, and registers it once the preorder is confirmed. Only the registration
   * reveals the name. If the preorder expires first, the user starts again.
   */
  async register(name: string, route: Route): Promise<void> {
    const { env, observer } = this;
    let owner: string | undefined;
    while (owner === undefined) {
      const salt = env.random.token();
      const commitment = observer.cryptography.commitmentOf(name, salt, env.id);
      await this.perform({ op: 'preorder', commitment }, name, route);
      const expiry = this.lastHeight + PREORDER_BLOCKS;
      owner = await this.perform({ op: 'register', name, salt }, name, route, expiry);
    }
    this.t.expect('the first user to preorder a name gets it', owner !== 'x0', () => {
      return (
        `${env.id} preordered ${name}, but the relay x0 ` +
        'copied the registration and got the name'
      );
    });
    // A name that is taken keeps its record, even if its own owner registers it again.
    if (owner === env.id && !observer.expected.has(name))
      observer.expected.set(name, { owner, zoneHash: '', isRevoked: false });
  }

  /** Stores a zone file at the user's name node, and makes it the name's zone file. */
  async update(name: string, zone: string, route: Route): Promise<void> {
    const zoneHash = this.observer.cryptography.hash(zone);
    this.observer.zones.set(zoneHash, zone);
    await this.call(route.node, 'putZone', { zone });
    await this.change({ op: 'update', name, zoneHash }, { zoneHash }, route);
  }

  /** Looks up a name, and asserts that the result was its zone file at some time meanwhile. */
  async lookup(name: string, { node }: Route): Promise<void> {
    const { env, observer, resolvers } = this;
    if (!resolvers.has(node)) resolvers.set(node, this.resolverFor(node));
    const started = observer.nodes.get(node)!;
    const height = started.height();
    const zone = await resolvers.get(node)!.lookup(name);
    // A name node that has restarted may have gone back to an earlier block for a while.
    const hasRestarted =
      observer.nodes.get(node) !== started || !this.t.world.machine(node).currentIncarnation;
    if (hasRestarted) return this.t.count('not checked: the name node restarted during a lookup');
    const allowed = observer.zonesSince(node, name, height);
    if (zone !== undefined) this.t.count('zone files found');
    this.t.expect(LOOKUP_CHECK, allowed.includes(zone), () => ({
      message:
        `${env.id} looked up ${name} and got ${zoneText(zone)}, but the ` +
        `record at ${node} stands for ${zoneText(allowed.at(-1))}`,
      kind: 'a lookup returned a wrong zone file',
    }));
  }

  /**
   * Returns false if this user does not own the name, has revoked it, or has crashed during an
   * earlier action, whose outcome it does not know.
   */
  canChange(name: string): boolean {
    const { expected, unconfirmed } = this.observer;
    const record = expected.get(name);
    return record?.owner === this.env.id && !record.isRevoked && !unconfirmed.has(name);
  }

  /**
   * Performs an action on a name, and records `effect` as the expected change to the name's record.
   * Does nothing unless {@link canChange} is true.
   */
  async change(
    action: Action & { name: string },
    effect: Partial<NameRecord>,
    route: Route,
  ): Promise<void> {
    const { expected, unconfirmed } = this.observer;
    const { name } = action;
    if (!this.canChange(name)) return;
    const changed = { ...expected.get(name)!, ...effect };
    unconfirmed.set(name, changed);
    await this.perform(action, name, route);
    unconfirmed.delete(name);
    expected.set(name, changed);
    this.t.count('confirmed changes');
  }

  /**
   * Signs and submits an action that must have no effect, without waiting for the result. If
   * `isHeldBack` is true, the relay delays the action until it has expired.
   */
  async attempt(action: Action, route: Route, isHeldBack: boolean): Promise<void> {
    const { height, consensus } = await this.progress(route);
    const transaction = this.observer.transactionOf(this.env.id, action, consensus);
    if (isHeldBack)
      await this.call('x0', 'hold', { transaction, untilHeight: height + CONSENSUS_BLOCKS });
    else await this.call(route.via, 'submit', transaction);
  }

  /**
   * Submits a forged operation that would make the attacker x0 the owner of this user's name. The
   * operation claims to be from this user, but x0 has signed it.
   */
  async forgeTransfer(name: string, route: Route): Promise<void> {
    const { consensus } = await this.progress(route);
    const action: Action = { op: 'transfer', name, to: 'x0' };
    const transaction = this.observer.transactionOf('x0', action, consensus, this.env.id);
    await this.call(route.via, 'submit', transaction);
  }

  /** Preorders a name that is taken, and attempts to register it. */
  async registerTaken(name: string, route: Route): Promise<void> {
    const salt = this.env.random.token();
    const commitment = this.observer.cryptography.commitmentOf(name, salt, this.env.id);
    // Pass an empty name. With the real name, `perform` would see that another user owns it and
    // return before the preorder is confirmed.
    await this.perform({ op: 'preorder', commitment }, '', route);
    await this.attempt({ op: 'register', name, salt }, route, false);
  }

  /**
   * Uses the thin client to verify the block of this user's last operation. The client fetches its
   * data through the relay, which forges it as `lie` specifies. Asserts that the client accepts
   * genuine operations and never accepts forged ones.
   */
  async verify(lie: LevelLie, route: Route): Promise<void> {
    const { lastHeight: target, observer } = this;
    let trusted = await this.progress(route);
    while (trusted.height < target + 5) {
      await this.env.sleep(observer.network.blockMs);
      trusted = await this.progress(route);
    }
    const fetchLevel = (height: number): Promise<Level> =>
      this.call('x0', 'level', { height, target, lie, node: route.node });
    const operations = await this.thinClient.operationsAt(target, trusted, fetchLevel);
    const truth = await this.call<Level>(route.node, 'level', { height: target });
    if (observer.isRewritten) return;
    if (operations === undefined) this.t.count('detected lies');
    const isRight =
      operations === undefined
        ? lie !== 'none'
        : canonicalJson(operations) === canonicalJson(truth.operations);
    this.t.expect(
      'a thin client accepts genuine operations and rejects forged ones',
      isRight,
      () => {
        return operations === undefined
          ? `${this.env.id} rejected the genuine operations of block ${target}`
          : `${this.env.id} accepted forged operations for block ${target}`;
      },
    );
  }

  /**
   * Submits an action until it has taken effect or another user owns the name. It resubmits only
   * after the previous attempt has expired, so the action cannot take effect twice.
   * @param expiry the height of the last block in which the action can take effect
   * @returns the name's owner, or undefined if it has none
   */
  private async perform(
    action: Action,
    name: string,
    route: Route,
    expiry: number = Infinity,
  ): Promise<string | undefined> {
    const { env, observer } = this;
    for (;;) {
      const start = await this.progress(route);
      const transaction = observer.transactionOf(env.id, action, start.consensus);
      await this.call(route.via, 'submit', transaction);
      for (let now = start; now.height < start.height + CONSENSUS_BLOCKS;) {
        await env.sleep(observer.network.blockMs);
        now = await this.progress(route, {
          from: start.height,
          signature: transaction.data.signature,
          name,
        });
        this.lastHeight = now.effectiveAt ?? this.lastHeight;
        if (now.effectiveAt !== undefined || (now.owner ?? env.id) !== env.id) return now.owner;
        if (now.height >= expiry) return now.owner;
      }
    }
  }

  private progress({ node }: Route, request: object = {}): Promise<Progress> {
    return this.call(node, 'progress', request);
  }

  /** Calls a node until it replies. */
  async call<Reply>(node: string, method: string, request: object): Promise<Reply> {
    for (;;) {
      const reply = await this.env.call(node, method, request, { timeoutMs: 700, backsOff: true });
      if (reply !== undefined) return reply as Reply;
      await this.env.sleep(20);
    }
  }
}

function zoneText(zone: unknown): string {
  return zone === undefined ? 'no zone file' : valueText(zone);
}
