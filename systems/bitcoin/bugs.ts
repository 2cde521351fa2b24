import type { Bug } from '../../framework/authoring/index.ts';
import { BlockTree, type Link } from './block-tree.ts';
import type { CoinLookup } from './coin-set.ts';
import type { Block, Transaction } from './contract.ts';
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

class UncheckedOrphanNode extends Node {
  protected override onBlock(block: Block, from: string): void {
    if (this.tree.links.has(block.parent)) super.onBlock(block, from);
    else this.onOrphan(this.config.idOfBlock(block), block, from);
  }
}

class SingleStateTree extends BlockTree {
  protected override coinsAfter(): CoinLookup {
    return this.head.coins;
  }
}

class SingleStateNode extends Node {
  protected override createTree(): BlockTree {
    return new SingleStateTree(this.config, this.rules);
  }
}

class GenesisOnlyNode extends Node {
  protected override createTree(): BlockTree {
    const { config, rules } = this;
    return new (class extends BlockTree {
      protected override coinsAfter({ coins }: Link): CoinLookup {
        return { get: (name) => (config.genesis.has(name) ? coins.get(name) : undefined) };
      }
    })(config, rules);
  }
}

const makeFirstSignatureNode: BitcoinLayers['makeBitcoinNode'] = (env, config, rules) => {
  const passed = new WeakSet<Transaction>();
  const isSignedBy = (transaction: Transaction, owner: string): boolean => {
    if (config.isSignedBy(transaction, owner)) passed.add(transaction);
    return passed.has(transaction);
  };
  return new Node(env, { ...config, isSignedBy }, rules);
};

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
    guarantee:
      'a valid payment ends up in the chain, unless another transaction spends the same coin',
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
      'Two branches often contain the same transaction. If a node checks a block of the other ' +
      'branch against its own best chain, that transaction looks like a double spend. The node ' +
      'then rejects the other branch forever, however long it grows.',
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
    title: "A transaction's inputs are checked against the coins at the start of its block",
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
    guarantee: 'a merchant accepts only a payment that has the required number of confirmations',
    lesson:
      'A merchant must recount confirmations in the current best chain. After the node ' +
      'switches to another branch, the chain is longer but may no longer contain the payment.',
    scenarios: ['bitcoin/partition'],
    seam: 'contract',
    layers: nodeOf(FirstSightNode),
  },
  {
    id: 'BC6',
    title: "A node does not check the miner's reward in a block",
    guarantee: 'a block creates no more money than the subsidy',
    lesson:
      'A proof of work shows only that a miner made an effort. Every node must also check the ' +
      'content of the block, including the reward that the miner pays itself.',
    scenarios: ['bitcoin/invalid-blocks'],
    layers: { rules: { isRewardAllowed: () => true } },
  },
  {
    id: 'BC7',
    title: 'A merchant counts one confirmation for a payment that is not yet in a block',
    guarantee: 'a merchant accepts only a payment that has the required number of confirmations',
    lesson:
      'A payment that is not yet in a block has no confirmations. A merchant that starts ' +
      'counting at one waits for one block too few, which makes a double spend several times ' +
      'more likely to succeed.',
    scenarios: ['bitcoin/chaos'],
    layers: { rules: { isConfirmed: (confirmations, z) => confirmations + 1 >= z } },
  },
  {
    id: 'BC8',
    title: 'The mining difficulty is never adjusted',
    guarantee: 'the mean time between blocks stays the same when the total mining power changes',
    lesson:
      'If the difficulty is fixed and mining power grows, blocks are found faster. Forks then ' +
      'become more frequent, and an attacker needs less time to replace confirmed blocks.',
    scenarios: ['bitcoin/invalid-blocks'],
    layers: { rules: { retarget: (difficulty) => difficulty } },
  },
  {
    id: 'BC9',
    title: 'A transaction may list the same input twice',
    guarantee: 'no coin is spent twice',
    lesson:
      'A node must reject a transaction that lists the same coin twice. Otherwise both inputs ' +
      'pass the check for being unspent, and the payer can spend twice the value of the coin.',
    scenarios: ['bitcoin/invalid-blocks'],
    layers: { rules: { areDistinct: () => true } },
  },
  {
    id: 'BC10',
    title: "A transaction's outputs may exceed its inputs",
    guarantee: 'a transaction creates no money',
    lesson:
      'A node must compare inputs and outputs for each transaction, not just for the whole ' +
      'block. In the totals of a block, the fees of other transactions can hide a transaction ' +
      'that spends more than its inputs.',
    scenarios: ['bitcoin/invalid-blocks'],
    layers: { rules: { createsMoney: (_, outputs) => outputs.some(({ amount }) => amount < 0) } },
  },
  {
    id: 'BC11',
    title: "A transaction's output may have a negative amount",
    guarantee: 'a transaction creates no money',
    lesson:
      'With an input of 10, outputs of 1000 and -990 have the right sum. The payer keeps the ' +
      'output of 1000 and never spends the negative one, so the transaction creates money.',
    scenarios: ['bitcoin/invalid-blocks'],
    layers: { rules: { createsMoney: (fee) => fee < 0 } },
  },
  {
    id: 'BC12',
    title: 'A node follows the chain with the most blocks instead of the most work',
    guarantee: 'a node follows the chain with the most work',
    lesson:
      'An attacker can lower the difficulty of its own branch by faking timestamps, and then ' +
      'add many blocks cheaply. Nodes must therefore compare chains by total work, not by ' +
      'length.',
    scenarios: ['bitcoin/most-work'],
    layers: { rules: { workOf: () => 1 } },
  },
  {
    id: 'BC13',
    title: "A node checks only the signature for a transaction's first input",
    guarantee: 'only the owner of a coin can spend it',
    lesson:
      'The inputs of a transaction can have different owners, and each of them must sign. ' +
      "Otherwise a thief can list a small coin of its own first, and then any other user's coins.",
    scenarios: ['bitcoin/generated-blocks'],
    seam: 'contract',
    layers: { makeBitcoinNode: makeFirstSignatureNode },
  },
  {
    id: 'BC14',
    title: 'A node does not keep the outputs of a block as coins for later blocks',
    guarantee: 'the receiver of a payment can spend it',
    lesson:
      'A coin is a chain of transactions, in which each one spends an output of the previous ' +
      'one. A node that forgets the outputs rejects valid blocks, and leaves the best chain.',
    scenarios: ['bitcoin/generated-blocks'],
    seam: 'contract',
    layers: nodeOf(GenesisOnlyNode),
  },
  {
    id: 'BC15',
    title: 'A node does not check the proof of work of a block that arrives before its parent',
    guarantee: 'every block in the best chain has a proof of work',
    lesson:
      'A block can enter the chain when it arrives, or later when its parent does. The sender ' +
      'chooses the order, so both paths need every check. Otherwise an attacker extends the ' +
      'chain for free by sending its block first.',
    scenarios: ['bitcoin/generated-blocks'],
    seam: 'contract',
    layers: nodeOf(UncheckedOrphanNode),
  },
];
