/** Follows each promise to the one for which it finally waits, and visits each promise once. */
import { isCombinator, type PromiseNode } from './node-promise-graph.ts';

/** The calls of a chain that wait at one place. */
export interface Calls {
  readonly outermost: PromiseNode;
  readonly count: number;
}

/** A promise, the one that it waits for, and so on. A chain ends at a combinator. */
export interface WaitChain {
  /**
   * The user's calls, outermost first. Calls at one place share an entry, so a queue of tasks that
   * await each other has no more entries than one task.
   */
  readonly calls: readonly Calls[];
  /** The innermost of the user's async functions. */
  readonly innermost?: PromiseNode | undefined;
  /** The last promise of the chain. */
  readonly leaf: PromiseNode;
}

export interface ChainRules {
  readonly isUsers: (node: PromiseNode) => boolean;
  /** Returns true if two calls may share an entry. */
  readonly isAlike: (one: PromiseNode, other: PromiseNode) => boolean;
}

export class WaitChains {
  private readonly rules: ChainRules;
  private readonly known = new Map<PromiseNode, WaitChain>();

  constructor(rules: ChainRules) {
    this.rules = rules;
  }

  /** Returns the chains of the promises for which no other waits, and one chain per cycle. */
  outermost(promises: readonly PromiseNode[]): WaitChain[] {
    const awaited = new Set(promises.flatMap(awaitedBy));
    for (const node of awaited) for (const input of awaitedBy(node)) awaited.add(input);
    const chains = promises.filter((node) => !awaited.has(node)).map((node) => this.from(node));
    for (const node of promises) if (!this.known.has(node)) chains.push(this.from(node));
    return chains;
  }

  from(first: PromiseNode): WaitChain {
    const path = new Set([first]);
    for (const node of path)
      if (!this.known.has(node)) for (const input of awaitedBy(node)) path.add(input);
    const inward = [...path];
    let chain: WaitChain = { calls: [], leaf: inward.at(-1)! };
    for (const node of inward.toReversed()) {
      chain = this.known.get(node) ?? this.prepend(node, chain);
      this.known.set(node, chain);
    }
    return chain;
  }

  private prepend(node: PromiseNode, rest: WaitChain): WaitChain {
    if (!this.rules.isUsers(node)) return rest;
    const alike = rest.calls.find(({ outermost }) => this.rules.isAlike(node, outermost));
    const first = { outermost: node, count: 1 + (alike?.count ?? 0) };
    return {
      calls: [first, ...rest.calls.filter((one) => one !== alike)],
      innermost: rest.innermost ?? (node.awaits && node),
      leaf: rest.leaf,
    };
  }
}

/** Returns the unsettled promise that continues a chain, if there is one. */
function awaitedBy(node: PromiseNode): PromiseNode[] {
  const [input] = isCombinator(node) || node.label ? [] : node.inputs;
  return input === undefined || input.isSettled === true ? [] : [input];
}
