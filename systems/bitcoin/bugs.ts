import type { Bug } from '../../harness/index.ts';
import { BlockTree } from './block-tree.ts';
import type { Coins } from './contract.ts';
import { Node } from './node.ts';
import type { BitcoinLayers } from './reference.ts';

const nodeOf = (Subclass: typeof Node): Pick<BitcoinLayers, 'makeBitcoinNode'> => ({
  makeBitcoinNode: (...args) => new Subclass(...args),
});

class ForgetfulNode extends Node {
  protected override refillPool(): void {
    super.refillPool([]);
  }
}

class SingleStateTree extends BlockTree {
  protected override coinsAfter(): Coins {
    return this.head.coins;
  }
}

class SingleStateNode extends Node {
  protected override createTree(): BlockTree {
    return new SingleStateTree(this.config, this.rules);
  }
}

class OrphanDroppingNode extends Node {
  protected override onOrphan(): void {}
}

class FirstSightNode extends Node {
  private readonly firstHeights = new Map<string, number>();

  protected override confirmationsOf(id: string): number | undefined {
    const { height } = this.tree.head;
    const confirmations = super.confirmationsOf(id);
    if (confirmations && !this.firstHeights.has(id))
      this.firstHeights.set(id, height - confirmations);
    const first = this.firstHeights.get(id);
    return first === undefined ? confirmations : height - first;
  }
}

export const bugs: readonly Bug<BitcoinLayers>[] = [
  {
    id: 'BC1',
    title: 'The transactions of abandoned blocks are forgotten',
    guarantee: 'a valid payment that conflicts with no other ends up in the chain',
    class: 'liveness',
    lesson:
      'A payment in an abandoned block may be missing from the winning branch. It must return to ' +
      'the pool of unconfirmed transactions, so that it can be mined again.',
    scenarios: ['bitcoin/partition'],
    seam: 'contract',
    layers: nodeOf(ForgetfulNode),
  },
  {
    id: 'BC2',
    title: "A block is checked against the best chain's state instead of its parent's",
    guarantee: 'honest nodes agree on all but the last few blocks',
    class: 'liveness',
    lesson:
      'Two branches often spend the same coins. A node that ' +
      'takes this for double spending rejects ' +
      'the other branch forever, however long it grows.',
    scenarios: ['bitcoin/partition'],
    seam: 'contract',
    layers: nodeOf(SingleStateNode),
  },
  {
    id: 'BC3',
    title: 'A block with an unknown parent is dropped',
    guarantee: 'honest nodes agree on all but the last few blocks',
    class: 'liveness',
    lesson:
      'A node must fetch the missing parent of a block. Otherwise a node that has missed two ' +
      'blocks can never connect a later block to its chain.',
    scenarios: ['bitcoin/partition', 'bitcoin/isolate-role'],
    seam: 'contract',
    layers: nodeOf(OrphanDroppingNode),
  },
  {
    id: 'BC4',
    title: 'Inputs are checked against the state before the block',
    guarantee: 'no coin is spent twice',
    lesson:
      'Each transaction must be checked against the state after the earlier transactions of its ' +
      'block. Otherwise two transactions in the same block can spend the same coin.',
    scenarios: ['bitcoin/invalid-blocks'],
    layers: { rules: { spendable: (_, beforeBlock) => beforeBlock } },
  },
  {
    id: 'BC5',
    title: 'A merchant counts confirmations from when it first saw the payment',
    guarantee: 'an accepted payment has z confirmations in the best chain',
    lesson:
      'After a switch to another branch, the chain is longer but may not contain the payment.',
    scenarios: ['bitcoin/partition'],
    seam: 'contract',
    layers: nodeOf(FirstSightNode),
  },
  {
    id: 'BC6',
    title: 'The reward is not checked',
    guarantee: 'a block creates no more money than the subsidy',
    lesson:
      'A proof of work shows only that a miner made an effort. Every node must also check the ' +
      'content of the block, including the reward that the miner pays itself.',
    scenarios: ['bitcoin/invalid-blocks'],
    layers: { rules: { isRewardAllowed: () => true } },
  },
  {
    id: 'BC7',
    title: 'A merchant counts the pool as a confirmation',
    guarantee: 'an accepted payment has z confirmations in the best chain',
    lesson:
      'A payment in the pool is not in any block yet, so the merchant waits for one block too ' +
      'few. Each block makes a double spend several times less likely to succeed.',
    scenarios: ['bitcoin/chaos'],
    layers: { rules: { isConfirmed: (confirmations, z) => confirmations + 1 >= z } },
  },
  {
    id: 'BC8',
    title: 'The difficulty never changes',
    guarantee: 'blocks keep their mean interval when the mining power changes',
    lesson:
      'With a fixed difficulty, more mining power means faster blocks and more forks, and an ' +
      'attacker needs less time to redo each confirmation.',
    scenarios: ['bitcoin/invalid-blocks'],
    layers: { rules: { retarget: (difficulty) => difficulty } },
  },
  {
    id: 'BC9',
    title: 'A transaction may list the same input twice',
    guarantee: 'no coin is spent twice',
    lesson:
      'If a transaction lists a coin twice, both inputs are unspent when they are checked, so ' +
      'the value of the coin counts twice.',
    scenarios: ['bitcoin/invalid-blocks'],
    layers: { rules: { areDistinct: () => true } },
  },
  {
    id: 'BC10',
    title: "A transaction's outputs may exceed its inputs",
    guarantee: 'a transaction creates no money',
    lesson:
      "Each transaction must be checked separately. A check of the block's totals misses an " +
      'overspending transaction if the fees of other transactions cover the difference.',
    scenarios: ['bitcoin/invalid-blocks'],
    layers: { rules: { createsMoney: (_, outputs) => outputs.some(({ amount }) => amount < 0) } },
  },
  {
    id: 'BC11',
    title: 'An output may be negative',
    guarantee: 'a transaction creates no money',
    lesson:
      'A negative output offsets an output that is larger than the inputs, so the sums still ' +
      'match. The payer keeps the large output and never spends the negative one.',
    scenarios: ['bitcoin/invalid-blocks'],
    layers: { rules: { createsMoney: (fee) => fee < 0 } },
  },
  {
    id: 'BC12',
    title: 'The chain with the most blocks wins',
    guarantee: 'a node follows the chain with the most work',
    lesson: 'An attacker can lower the difficulty of its own branch, and then add blocks cheaply.',
    scenarios: ['bitcoin/most-work'],
    layers: { rules: { workOf: () => 1 } },
  },
];
