import {
  type ClusterState,
  type ClusterView,
  clusterView,
  type DataCell,
  type DataTable,
  type MessagesView,
  type PackView,
  type TreeItem,
} from '../../framework/authoring/index.ts';
import { type Block, GENESIS, type Transaction } from './contract.ts';

interface ShownNode {
  readonly head: string;
  readonly height: number;
  readonly rejected: string;
  readonly isHiding: boolean;
}

/** A mined block together with its ID, for the block tree in the viewer. */
export interface ShownBlock extends Block {
  readonly id: string;
}

function describePayment({ outputs }: Transaction): string {
  if (outputs[0]?.owner === 'merchant') return 'payment';
  return outputs.length > 1 ? 'split' : 'refund';
}

/** Returns true if a block has a transaction that pays a coin back to its payer. */
export function hasRefund({ transactions }: Block): boolean {
  return transactions.map(describePayment).includes('refund');
}

/** Returns the blocks of the best chain of m0, the merchant's node, from the newest one back. */
export function bestChain<F>(state: ClusterState<F>): ShownBlock[] {
  const blocks = new Map(
    state
      .node('')
      .revealed<ShownBlock>('blocks')
      .map((one) => [one.id, one]),
  );
  const { head = GENESIS } = state.node('m0').fields as Partial<ShownNode>;
  const chain = [];
  for (let block = blocks.get(head); block !== undefined; block = blocks.get(block.parent))
    chain.push(block);
  return chain;
}

/** Returns the boxes of the block tree. A branch on which x0 has mined a refund stays red. */
function blockItems(state: ClusterState<ShownNode>): TreeItem[] {
  const best = new Set(bestChain(state).map(({ id }) => id));
  const attack = new Set<string>();
  const items = state
    .node('')
    .revealed<ShownBlock>('blocks')
    .map((block): TreeItem => {
      const { id, parent, miner, transactions } = block;
      if (miner === 'x0' && (hasRefund(block) || attack.has(parent))) attack.add(id);
      const detail = [...new Set(transactions.map(describePayment))].join(', ') || undefined;
      return {
        id,
        parent,
        label: miner,
        detail,
        tone: attack.has(id) ? 'bad' : best.has(id) ? 'strong' : 'quiet',
      };
    });
  return [{ id: GENESIS, label: 'start', tone: 'strong' }, ...items];
}

/** The table of transactions shows at most this many, the newest ones. */
const MAX_TRANSACTIONS = 4;

/** Returns the ID of a transaction, which is what its signatures sign. */
const idOf = ({ signatures }: Transaction): string | undefined => signatures[0]?.content;

/** Returns the wallets' transactions, and their fate in the merchant's best chain. */
function transactionTable(state: ClusterState<ShownNode>): DataTable {
  const submitted = new Map<string | undefined, Transaction>();
  const accepted = new Set<unknown>();
  for (const { type, content, request } of state.messages) {
    if (type === 'submit' || type === 'hide')
      submitted.set(idOf(content as Transaction), content as Transaction);
    if (type === 'isConfirmed.reply' && content === true)
      accepted.add((request as { id: string } | undefined)?.id);
  }
  const chain = bestChain(state);
  const depthOf = (matches: (one: Transaction) => boolean): number =>
    chain.findIndex(({ transactions }) => transactions.some(matches)) + 1;
  const counts = new Map<string, number>();
  const rows = [...submitted].map(([id, transaction]) => {
    const { inputs, outputs, signatures } = transaction;
    const kind = describePayment(transaction);
    const count = (counts.get(kind) ?? 0) + 1;
    counts.set(kind, count);
    const depth = depthOf((one) => idOf(one) === id);
    const isExcluded = depth === 0 && depthOf((one) => one.inputs.includes(inputs[0]!)) > 0;
    let verdict: DataCell = isExcluded ? 'rejected' : 'waits';
    if (accepted.has(id))
      verdict = isExcluded ? { text: 'cheated', tone: 'bad' } : { text: 'accepted', tone: 'good' };
    const payers = signatures.map(({ by }) => nameOf(by));
    const payees = outputs.map(({ owner, amount }) => `${amount} to ${nameOf(owner)}`);
    return {
      id: count === 1 ? kind : `${kind} ${count}`,
      cells: [
        `${payers.join(' + ')}: ${payees.join(', ')}`,
        depth,
        kind === 'payment' ? verdict : '',
      ],
    };
  });
  return { columns: ['', 'who pays', 'depth', 'shop'], rows: rows.slice(-MAX_TRANSACTIONS) };
}

const nameOf = (owner: string): string =>
  owner === 'merchant' ? 'shop' : owner.replace(/^friend of .*/, 'friend');

const cluster: ClusterView = clusterView<ShownNode>({
  background: ['inventory', 'isConfirmed', 'getData', 'mined'],
  isClient: (id) => id.startsWith('c'),
  playground: {
    scenario: 'bitcoin/quiet',
    seed: '1',
    params: { chaosMs: 4000, power: 70, attackerPower: 30 },
  },
  node({ isClient, fields: { height = 0, isHiding } }) {
    if (isClient) return { role: 'wallet' };
    const detail = `${height} block${height === 1 ? '' : 's'}`;
    return isHiding === true
      ? { role: 'mining in secret', detail, tone: 'bad' }
      : { role: 'miner', detail };
  },
  narrate({ id, fields: { rejected, height } }, before) {
    if (rejected !== before.rejected) return `${id} rejects ${rejected}.`;
    return height === before.height
      ? undefined
      : `The best chain of ${id} now has ${height} block${height === 1 ? '' : 's'}.`;
  },
  requests: [
    { label: 'Pay the shop', intent: { op: 'pay' } },
    { label: 'Split a coin, and pay with both parts', intent: { op: 'respend' } },
    { label: 'Attack: pay, and mine a refund in secret', intent: { op: 'double-spend' } },
    { label: 'Attack: publish the secret chain', intent: { op: 'publish' } },
    { label: 'Cheat: claim too high a reward', intent: { op: 'inflate' } },
    { label: 'Cheat: spend a coin twice in one block', intent: { op: 'spend-twice' } },
  ],
  panels: [
    {
      kind: 'tree',
      title: 'Block tree',
      caption:
        'Each box is a block, with its miner. Blue blocks are in the best chain, grey ones are ' +
        'abandoned, and red ones are an attack.',
      read: (state) => ({ shape: 'branches', items: blockItems(state) }),
    },
    {
      kind: 'table',
      title: 'Transactions',
      caption: "The depth counts the transaction's block and all later ones in the chain of m0.",
      read: transactionTable,
    },
  ],
});

const messageLabels: MessagesView = {
  kind: 'messages',
  words: {
    block: ({ miner }: Block) => `block of ${miner}`,
    transaction: describePayment,
    inventory: () => 'inventory',
    getData: () => 'get data',
    submit: describePayment,
    'submit.reply': () => 'ok',
    isConfirmed: () => 'confirmed?',
    'isConfirmed.reply': (isConfirmed: boolean) => (isConfirmed ? 'confirmed' : 'not yet'),
    hide: () => 'mine this refund',
    'hide.reply': () => 'ok',
    publish: () => 'publish',
    'publish.reply': () => 'ok',
    cheat: ({ cheat }: { cheat: string }) => cheat,
    'cheat.reply': () => 'ok',
  },
};

export const views: readonly PackView[] = [cluster, messageLabels];
