/** Holds the simulated cryptography that a run's nodes share, and checks the name nodes' state. */
import type { Tester } from '../../framework/authoring/index.ts';
import type { Transaction } from '../bitcoin/contract.ts';
import { BitcoinNetwork, genesisOf } from '../bitcoin/network.ts';
import {
  type Action,
  CONFIRMATIONS,
  type Miner,
  type NameNode,
  type NameNodeConfig,
  type NameRecord,
  type Operation,
} from './contract.ts';
import type { BlockstackLayers } from './reference.ts';

/**
 * The number of coins that each user has beyond two per operation. Each transaction spends one
 * coin, and a user who has to repeat operations needs several per name.
 */
const SPARE_COINS = 60;
/** The time that name nodes get to catch up after the users finish, in mean block intervals. */
const SETTLE_INTERVALS = 300;

export class BlockstackObserver {
  readonly network: BitcoinNetwork;
  readonly cryptography: Pick<NameNodeConfig, 'hash' | 'commitmentOf' | 'verify'>;
  readonly nodes: Map<string, NameNode> = new Map();
  /** The name nodes that have stopped because a block that they had processed was replaced. */
  readonly stopped: Set<string> = new Set();
  /** The expected final record of each name, according to its owner's confirmed operations. */
  readonly expected: Map<string, NameRecord> = new Map();
  /** The record that a name has instead if its owner's unconfirmed operation takes effect. */
  readonly unconfirmed: Map<string, NameRecord> = new Map();
  /**
   * True once a fork has replaced a block that had ten confirmations. After that, name nodes are no
   * longer required to agree or to make progress.
   */
  isRewritten = false;
  /** If set, the miners serve this chain to the name nodes instead of their own. */
  staged: ReturnType<Miner['chain']> | undefined;
  /** Every zone file that a user has published, by hash. */
  readonly zones: Map<string, string> = new Map();
  private readonly t: Tester<{ readonly blockMs: number }, BlockstackLayers>;
  private readonly settledIds = new Map<number, string>();
  private readonly spent = new Map<string, number>();

  constructor(t: Tester<{ readonly blockMs: number }, BlockstackLayers>) {
    const owners = [...t.clients, { id: 'x0', intents: [] }];
    const network = new BitcoinNetwork(
      genesisOf(owners.map(({ id, intents }) => [id, SPARE_COINS + 2 * intents.length])),
      t.params.blockMs,
    );
    const { rules } = t.declaredLayers();
    this.t = t;
    this.network = network;
    this.cryptography = {
      hash: (content) => network.hash.of(content),
      commitmentOf: (...parts) => network.hash.of(rules.committedTo(...parts)),
      verify: (operation) => network.signatures.verify('operation', operation),
    };
  }

  /**
   * Returns a Bitcoin transaction that carries `action`, signed by `user`.
   * @param by the signer that the operation claims to have. Pass a different user than `user` to
   *   create a forged operation.
   */
  transactionOf(
    user: string,
    action: Action,
    consensus: string,
    by: string = user,
  ): Transaction & { readonly data: Operation } {
    const sign = this.network.signatures.signer(user);
    const data = { ...sign('operation', { ...action, consensus }), by };
    return { ...this.paymentOf(user, data), data };
  }

  /** Returns a transaction in which `user` spends its next coin, with any data attached. */
  paymentOf(user: string, data: unknown): Transaction {
    const coin = this.spent.get(user) ?? 0;
    this.spent.set(user, coin + 1);
    return this.network.pay(user, `${user}:${coin}`, user, data);
  }

  /**
   * Records the IDs of the confirmed blocks in a chain that a miner has sent to a name node. Sets
   * `isRewritten` if a confirmed block has been replaced.
   */
  sawChain(blocks: readonly { readonly id: string }[]): void {
    const height = blocks.length - CONFIRMATIONS;
    // Walk back only to the first height that is already recorded. A block's ID depends on all
    // earlier blocks, so one comparison there also covers all lower heights.
    for (let h = height; h >= 1; h--) {
      const known = this.settledIds.get(h);
      this.isRewritten ||= known !== undefined && known !== blocks[h - 1]!.id;
      if (known !== undefined) return;
      this.settledIds.set(h, blocks[h - 1]!.id);
    }
  }

  /**
   * Returns the results that a lookup may have if it started when its name node was at `height`.
   * They are the name's zone files at that height and at all later ones.
   */
  zonesSince(node: string, name: string, height: number): (string | undefined)[] {
    const names = this.nodes.get(node)!;
    return Array.from({ length: names.height() - height + 1 }, (_, i) => {
      const record = names.namesAt(height + i).get(name);
      return record === undefined || record.isRevoked ? undefined : this.zones.get(record.zoneHash);
    });
  }

  /** Counts the mined blocks that are not in the chain with the most work. */
  countAbandoned(): number {
    const { mined } = this.network;
    const empty = { work: 0, length: 0 };
    const chains = new Map<string, typeof empty>();
    let best = empty;
    for (const [id, { parent, difficulty }] of mined) {
      const { work, length } = chains.get(parent) ?? empty;
      const chain = { work: work + difficulty, length: length + 1 };
      chains.set(id, chain);
      if (chain.work > best.work) best = chain;
    }
    return mined.size - best.length;
  }

  /** Asserts that the name nodes agree about every block that both have processed. */
  expectAgreement(isRewriteExcused: boolean): void {
    const [[first, a], [second, b]] = [...this.nodes] as [[string, NameNode], [string, NameNode]];
    const namesOn = (node: NameNode, height: number): string =>
      JSON.stringify(
        [...node.namesAt(height)].map(([name, record]) => describeRecord(name, record)).toSorted(),
      );
    for (let height = 1; height <= Math.min(a.height(), b.height()); height++) {
      const isSameHash = a.levelAt(height).consensus === b.levelAt(height).consensus;
      const areSame = areSameNames(a.namesAt(height), b.namesAt(height));
      const difference = (): string =>
        `after block ${height}, the name records of ${first} are ${namesOn(a, height)}, but ` +
        `those of ${second} are ${namesOn(b, height)}`;
      this.t.expect(
        'equal consensus hashes imply equal name records',
        areSame || !isSameHash,
        difference,
      );
      if (isRewriteExcused && this.isRewritten) continue;
      this.t.expect('name nodes agree', areSame, difference);
    }
  }

  /**
   * Asserts that every name node eventually has the name records that the users' operations imply.
   */
  async expectRecords(): Promise<void> {
    const { t } = this;
    const { blockMs } = t.params;
    const height = Math.max(...[...this.nodes.values()].map((node) => node.height()));
    const untilMs = t.now() + SETTLE_INTERVALS * blockMs;
    const isBehind = (): boolean => [...this.nodes.values()].some((node) => node.height() < height);
    while (isBehind() && !this.isRewritten && t.now() < untilMs) await t.sleep(blockMs);
    this.expectAgreement(true);
    if (this.isRewritten) return;
    t.expectInTime(
      'name nodes catch up with each other',
      !isBehind(),
      () => `a name node has not reached block ${height}`,
    );
    for (const [id, node] of this.nodes) {
      for (const [name, expected] of this.expected) {
        const actual = describeRecord(name, node.namesAt(node.height()).get(name));
        const allowed = [expected, this.unconfirmed.get(name) ?? expected];
        t.expect(
          "only the owner's unexpired operations change a name",
          allowed.some((record) => actual === describeRecord(name, record)),
          () => {
            return (
              `on the name node ${id}, the record is "${actual}", but the owner's operations ` +
              `should have produced "${describeRecord(name, expected)}"`
            );
          },
        );
      }
    }
  }
}

type Names = ReadonlyMap<string, NameRecord>;

function areSameNames(one: Names, other: Names): boolean {
  for (const [name, { owner, zoneHash, isRevoked }] of one) {
    const record = other.get(name);
    if (record?.owner !== owner || record.zoneHash !== zoneHash) return false;
    if (!record.isRevoked !== !isRevoked) return false;
  }
  return one.size === other.size;
}

/** Returns a name's record in words. Equal records have equal descriptions. */
export function describeRecord(name: string, record: NameRecord | undefined): string {
  if (record === undefined) return `no record of ${name}`;
  const { owner, zoneHash, isRevoked } = record;
  const zone = zoneHash && ` with zone ${zoneHash}`;
  return `${name} owned by ${owner}${zone}${isRevoked ? ', revoked' : ''}`;
}
