/**
 * The virtual chain: a state machine that computes name records from the operations stored in a
 * blockchain. Miners do not validate these operations, so each name node decides for itself which
 * are valid.
 *
 * See Ali, Shea, Nelson and Freedman, "Blockstack: A New Internet for Decentralized Applications",
 * 2017, §3.1 and §4.1.
 */
import {
  FIRST_LEVEL,
  type Level,
  type NameNodeConfig,
  type NameRecord,
  type Operation,
} from './contract.ts';
import type { BlockstackRules } from './rules.ts';

type Names = ReadonlyMap<string, NameRecord>;
type Cryptography = Pick<NameNodeConfig, 'hash' | 'commitmentOf' | 'verify'>;

export class VirtualChain {
  /** The operations and the consensus hash of each processed block, by height. */
  readonly levels: Level[] = [FIRST_LEVEL];
  /** The name records after each processed block, by height. */
  readonly names: Names[] = [new Map()];
  /** Maps each consensus hash to the height of its block. */
  private readonly heights = new Map([[FIRST_LEVEL.consensus, 0]]);
  /** Maps each preordered commitment to the height of the last processed block that contains it. */
  private readonly preorders = new Map<string, number>();
  /** The signatures of the operations that have taken effect. */
  private readonly applied = new Set<number>();
  private readonly config: Cryptography;
  private readonly rules: BlockstackRules;

  constructor(config: Cryptography, rules: BlockstackRules) {
    this.config = config;
    this.rules = rules;
  }

  /** Processes the operations of the next block. Returns one reason per ignored operation. */
  append(all: readonly Operation[]): string[] {
    const { levels, config, rules } = this;
    const height = levels.length;
    const names = new Map(this.names.at(-1));
    const problems = all.map((operation) => {
      const problem = this.apply(operation, height, names);
      if (problem === undefined) this.applied.add(operation.signature);
      return problem;
    });
    const operations = all.filter((_, i) => problems[i] === undefined);
    // Record this block's preorders only after applying all of its operations. A registration needs
    // a preorder from an earlier block. If preorders took effect at once, an attacker could block a
    // registration by repeating its preorder just before it in the same block.
    for (const { content } of operations) {
      if (content.op === 'preorder') this.preorders.set(content.commitment, height);
    }
    const previous: string[] = [];
    for (let back = 1; back <= height; back *= 2) previous.push(levels[height - back]!.consensus);
    const operationsHash = config.hash(operations);
    const consensus = config.hash(rules.consensusOver(operationsHash, previous));
    levels.push({ operations, operationsHash, previous, consensus });
    this.names.push(names);
    this.heights.set(consensus, height);
    return problems.filter((problem) => problem !== undefined);
  }

  /** Applies an operation to `names`, or returns why it has no effect. */
  private apply(
    operation: Operation,
    height: number,
    names: Map<string, NameRecord>,
  ): string | undefined {
    const { by, content: action } = operation;
    const { config, rules, preorders } = this;
    const ageOf = (then: number | undefined): number | undefined =>
      then === undefined ? then : height - then;
    if (!config.verify(operation))
      return `the ${action.op} operation has no valid signature from ${by}`;
    // Requiring a recent consensus hash ties an operation to one branch. It also makes the
    // operation expire, so that its signer knows when it can no longer take effect.
    if (!rules.isRecent(ageOf(this.heights.get(action.consensus)))) {
      return `the ${action.op} operation from ${by} has an expired or unknown consensus hash`;
    }
    // Reject replays. Otherwise an attacker could copy an old signed update into a new transaction,
    // and so undo a later update.
    if (this.applied.has(operation.signature))
      return `the ${action.op} operation from ${by} has already been applied`;
    if (action.op === 'preorder') return undefined;
    const { name } = action;
    const record = names.get(name);
    if (action.op === 'register') {
      const commitment = config.commitmentOf(name, action.salt, by);
      if (!rules.isFree(record)) return `${name} is taken`;
      if (!rules.isPreordered(ageOf(preorders.get(commitment))))
        return `${by} has not preordered ${name}`;
      return void names.set(name, { owner: by, zoneHash: '', isRevoked: false });
    }
    if (record === undefined || !rules.mayChange(record, by)) return `${by} does not own ${name}`;
    if (action.op === 'update') names.set(name, { ...record, zoneHash: action.zoneHash });
    if (action.op === 'transfer') names.set(name, { ...record, owner: action.to });
    if (action.op === 'revoke') names.set(name, { ...record, isRevoked: true });
    return undefined;
  }
}
