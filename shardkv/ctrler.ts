import type { KvClerk } from '../kvsrv/index.ts';
import type { Env } from '../sim/index.ts';
import { checkConfig, configText, FIRST_NUM, InvalidConfig, type ShardConfig } from './config.ts';
import type {
  ChangeResult,
  GivesUp,
  GroupClerks,
  InstallArgs,
  MakeShardCtrler,
  OldConfig,
  ShardCtrler,
  Tried,
} from './contract.ts';
import {
  type StoredConfigs,
  type CtrlerRules,
  ctrlerRules,
  type Stored,
  storedIn,
} from './ctrler-rules.ts';
import { knownGroups } from './known-groups.ts';
import { type Move, movesBetween } from './rebalance.ts';

/**
 * The keys under which the controller stores the current and the next configuration in the
 * key/value service. A controller has no other state.
 */
const CURRENT = 'config/current';
const NEXT = 'config/next';

/**
 * If a group does not reply, the controller tries each of its servers this many times. It then
 * checks whether another controller has finished the configuration change, before it retries.
 */
const ROUNDS = 4;

/** How often `query` polls for the first configuration while none exists yet, in ms. */
const WAIT_MS = 50;

/**
 * Maximum number of characters of shard state per install request. A character can take six bytes
 * when encoded, and a log entry is limited to 1 MiB.
 */
const PIECE_LENGTH = 131_072;

/** The steps of moving a shard from one group to another. Each step is idempotent. */
export interface Steps {
  /**
   * Tells the shard's old owner to stop serving it. Returns the shard's data, or undefined if the
   * shard has already moved.
   */
  freeze(move: Move): Promise<string | undefined>;
  install(move: Move, state: string): Promise<void>;
  delete(move: Move): Promise<void>;
}

/** The order in which a controller moves shards. */
export interface CtrlerPorts {
  moveAll(env: Env, moves: readonly Move[], moveOne: (move: Move) => Promise<void>): Promise<void>;
  moveOne(env: Env, move: Move, steps: Steps): Promise<void>;
}

export const ctrlerPorts: CtrlerPorts = {
  // Move all shards concurrently, so that a group that is down only delays its own shards.
  moveAll: async (_env, moves, moveOne) => {
    await Promise.all(moves.map(moveOne));
  },
  // Freeze, install, delete. This order ensures that at least one group always has the data, and
  // that at most one group serves it.
  moveOne: async (_env, move, steps) => {
    const state = await steps.freeze(move);
    if (state === undefined) return;
    await steps.install(move, state);
    await steps.delete(move);
  },
};

/**
 * Thrown when another controller has completed the configuration change that this one is making.
 */
class Superseded extends Error {}

class Controller implements ShardCtrler {
  private readonly env: Env;
  private readonly store: KvClerk;
  private readonly groups: GroupClerks;
  private readonly rules: CtrlerRules;
  private readonly ports: CtrlerPorts;
  private readonly lastRead = new Map<string, Stored>();

  constructor(
    env: Env,
    store: KvClerk,
    groups: GroupClerks,
    { rules, ports }: { readonly rules: CtrlerRules; readonly ports: CtrlerPorts },
  ) {
    this.env = env;
    this.store = store;
    this.groups = knownGroups(groups);
    this.rules = rules;
    this.ports = ports;
  }

  async initConfig(config: ShardConfig): Promise<void> {
    checkConfig(config);
    if (config.num !== FIRST_NUM) {
      throw new InvalidConfig(
        `the first configuration must have number ${FIRST_NUM}, but this one ` +
          `has ${config.num}`,
      );
    }
    await this.store.put(NEXT, configText(config), 0);
    // Several controllers may call `initConfig` at once, and only the first put succeeds. Install
    // whichever configuration that put has stored, even if it is another controller's.
    await this.initController();
  }

  async query(): Promise<ShardConfig> {
    for (;;) {
      const { config } = await this.read(CURRENT);
      if (config !== undefined) return config;
      await this.env.sleep(WAIT_MS);
    }
  }

  async queryNext(): Promise<ShardConfig | undefined> {
    return this.rules.unfinished(await this.readBoth());
  }

  async changeConfigTo(config: ShardConfig): Promise<ChangeResult> {
    checkConfig(config);
    let isMaybe = false;
    for (;;) {
      const both = await this.readBoth();
      this.checkSuccessor(both.current.config, config);
      const claim = this.rules.claim(config, both, isMaybe);
      // The claim is an error, or says if `config` is already current (in force) or next (posted).
      if (typeof claim === 'object') return claim;
      if (claim === 'in force') return { err: 'OK' };
      if (claim === 'posted') {
        await this.complete(both.current.config, config);
        return { err: 'OK' };
      }
      const outcome = await this.store.put(NEXT, configText(config), both.next.version);
      if (outcome === 'OK') {
        // The put claimed the configuration number for this controller. No controller can replace
        // `next` until this change has completed.
        await this.complete(both.current.config, config);
        return { err: 'OK' };
      }
      // The put of the next configuration failed, or its outcome is unknown. The next iteration
      // reads the key again, to find out which controller's configuration was stored.
      isMaybe ||= outcome === 'ErrMaybe';
    }
  }

  /** Completes a change that a controller has left unfinished. Returns false if there is none. */
  async initController(): Promise<boolean> {
    const both = await this.readBoth();
    const config = this.rules.unfinished(both);
    if (config === undefined) return false;
    await this.complete(both.current.config, config);
    return true;
  }

  /** Moves the shards that change owner, then makes `config` the current configuration. */
  private async complete(before: ShardConfig | undefined, config: ShardConfig): Promise<void> {
    const { env, ports } = this;
    try {
      const moves = before === undefined ? [] : movesBetween(before, config);
      await ports.moveAll(env, moves, (move) =>
        ports.moveOne(env, move, this.steps(before!, config)),
      );
    } catch (error) {
      if (error instanceof Superseded) return;
      throw error;
    }
    for (;;) {
      const current = await this.read(CURRENT);
      if (!this.rules.mayReplace(current.config, config)) return;
      // If this conditional put fails, another controller may have written the key. The loop then
      // reads the key again.
      if ((await this.store.put(CURRENT, configText(config), current.version)) === 'OK') return;
    }
  }

  private steps(before: ShardConfig, config: ShardConfig): Steps {
    const { num } = config;
    const source = ({ from }: Move) => this.groups(from, before.groups[from]!);
    const destination = ({ to }: Move) => this.groups(to, config.groups[to]!);
    return {
      freeze: async (move) => {
        const { shard, from } = move;
        const group = source(move);
        const servers = before.groups[from]!.length;
        const reply = await this.ask(num, servers, (givesUp) =>
          group.freezeShard({ shard, num }, givesUp),
        );
        if (reply.err === 'ErrWrongGroup') throw moveError(num, move, 'freezeShard');
        return reply.err === 'OK' ? reply.state : undefined;
      },
      install: async (move, state) => {
        const { shard, to } = move;
        const group = destination(move);
        for (const piece of piecesOf(state)) {
          const reply = await this.ask(num, config.groups[to]!.length, (givesUp) =>
            group.installShard({ shard, num, ...piece }, givesUp),
          );
          if (reply.err === 'ErrWrongGroup') throw moveError(num, move, 'installShard');
        }
      },
      delete: async (move) => {
        const { shard, from } = move;
        const group = source(move);
        const reply = await this.ask(num, before.groups[from]!.length, (givesUp) =>
          group.deleteShard({ shard, num }, givesUp),
        );
        if (reply.err === 'ErrWrongGroup') throw moveError(num, move, 'deleteShard');
      },
    };
  }

  /**
   * Retries a request until the group replies, however long the group is down.
   * @throws Superseded if another controller has finished the change
   */
  private async ask<R extends { readonly err: string }>(
    num: number,
    servers: number,
    request: (givesUp: GivesUp) => Promise<Tried<R | OldConfig>>,
  ): Promise<Exclude<R, OldConfig>> {
    for (;;) {
      const { reply } = await request((sent) => sent >= ROUNDS * servers);
      if (reply === undefined) {
        const { config } = await this.read(CURRENT);
        if (config !== undefined && config.num >= num) throw new Superseded();
      } else if (isOldConfig(reply) && this.rules.isSuperseded(num, reply.num)) {
        throw new Superseded();
      } else {
        return reply as Exclude<R, OldConfig>;
      }
    }
  }

  /**
   * Throws InvalidConfig if there is no current configuration, or if the new configuration has a
   * different number of shards than the current one.
   */
  private checkSuccessor(current: ShardConfig | undefined, { num, shards }: ShardConfig): void {
    if (current?.shards.length === shards.length) return;
    const prefix = `configuration ${num}: `;
    if (current === undefined) {
      throw new InvalidConfig(`${prefix}no configuration exists yet; call initConfig`);
    }
    const [given, expected] = [shards.length, current.shards.length];
    throw new InvalidConfig(`${prefix}it has ${given} shards, but the current one has ${expected}`);
  }

  /**
   * Reads the next and the current configuration from the store, in that order. In the opposite
   * order, another controller could complete a change between the two reads, and the stale
   * `current` would make that change look unfinished.
   */
  private async readBoth(): Promise<StoredConfigs> {
    const next = await this.read(NEXT);
    const current = await this.read(CURRENT);
    return { next, current };
  }

  /** Reads a configuration. The parsed result is reused if the key's version has not changed. */
  private async read(key: string): Promise<Stored> {
    const reply = await this.store.get(key);
    const last = this.lastRead.get(key);
    if (last?.version === reply.version) return last;
    const stored = storedIn(reply);
    this.lastRead.set(key, stored);
    return stored;
  }
}

/**
 * Builds the shard controller of lab 5.
 * @param rules the protocol decisions, such as whether a configuration number is still free
 * @param ports the functions that run the freeze, install and delete steps of each shard move
 */
export function shardCtrler(rules: CtrlerRules, ports: CtrlerPorts): MakeShardCtrler {
  return (env, store, groups) => new Controller(env, store, groups, { rules, ports });
}

/** Creates the reference shard controller, which changes the configuration and moves shards. */
export const makeShardCtrler: MakeShardCtrler = shardCtrler(ctrlerRules, ctrlerPorts);

/** Splits a shard's state into pieces that fit in a log entry. Most states need only one. */
function piecesOf(state: string): Pick<InstallArgs, 'state' | 'part'>[] {
  const of = Math.ceil(state.length / PIECE_LENGTH);
  if (of <= 1) return [{ state }];
  return Array.from({ length: of }, (_, index) => ({
    state: state.slice(index * PIECE_LENGTH, (index + 1) * PIECE_LENGTH),
    part: { index, of },
  }));
}

function isOldConfig(reply: { readonly err: string }): reply is OldConfig {
  return reply.err === 'ErrOldConfig';
}

/** Returns the error for a step of a move to which a group has replied `ErrWrongGroup`. */
function moveError(
  num: number,
  { shard, from, to }: Move,
  step: `${'freeze' | 'install' | 'delete'}Shard`,
): Error {
  return new Error(
    `cannot move shard ${shard} from group ${from} to group ${to} for configuration ` +
      `${num}: group ${step === 'installShard' ? to : from} replied ErrWrongGroup to ${step}`,
  );
}
