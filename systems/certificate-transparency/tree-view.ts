/** The panels that draw the Merkle trees that the log shows to its readers. */
import type { Panel, Tester, TreeItem } from '../../framework/authoring/index.ts';
import type { Env } from '../../sim/index.ts';
import { type Certificate, leafOf } from './contract.ts';
import { FORGED_KEY, type LyingLog } from './lying-log.ts';
import { balancedSplit, MerkleTree } from './merkle.ts';

/** The trees that the log shows to the browser b0 and to the monitor, by node ID. */
type ShownTrees = Readonly<Record<string, readonly TreeItem[]>>;

/** A subtree is drawn as one box, unless it has one of this many newest certificates. */
const DRAWN_LEAVES = 4;

const EMPTY: TreeItem[] = [{ id: 'empty' }];

/** Returns the boxes of a tree. The ID of each is its range of entries, such as `0-2`. */
function itemsOf(certificates: readonly Certificate[]): TreeItem[] {
  const leaves = certificates.map(leafOf);
  const subtree = (from: number, to: number, parent?: string): TreeItem[] => {
    const id = `${from}-${to}`;
    const hash = new MerkleTree(leaves.slice(from, to)).root().slice(0, 4);
    if (to - from === 1) {
      const isForged = certificates[from]!.key === FORGED_KEY;
      return [
        {
          id,
          parent,
          label: hash,
          detail: isForged ? 'forged' : 'genuine',
          tone: isForged ? 'bad' : undefined,
        },
      ];
    }
    if (to <= leaves.length - DRAWN_LEAVES)
      return [{ id, parent, label: hash, detail: `${to - from} entries` }];
    const middle = from + balancedSplit(to - from);
    const look = parent === undefined ? ({ detail: 'root', tone: 'strong' } as const) : {};
    return [
      { id, parent, label: hash, ...look },
      ...subtree(from, middle, id),
      ...subtree(middle, to, id),
    ];
  };
  return leaves.length === 0 ? EMPTY : subtree(0, leaves.length);
}

/** Records the log's trees for the viewer whenever they change. */
export function revealLog(t: Tester<unknown, unknown>, env: Env, log: LyingLog): void {
  let last = '';
  const trees = (): ShownTrees | undefined => {
    const [b0, monitor] = ['b0', 'monitor'].map((id) => log.entriesOf(id).certificates);
    const keys = JSON.stringify([b0!, monitor!].map((all) => all.map(({ key }) => key)));
    if (keys === last) return undefined;
    last = keys;
    return { b0: itemsOf(b0!), monitor: itemsOf(monitor!) };
  };
  t.world.observe(env.id, () => t.reveal('trees', env.id, trees));
}

/** Returns the panel with the tree that the log shows to `reader`, which is `b0` or `monitor`. */
export function treePanel<F>(reader: string, caption: string): Panel<F> {
  return {
    kind: 'graph',
    title: `Tree that ${reader === 'monitor' ? 'the monitor' : reader} sees`,
    caption,
    read(state) {
      const trees = state.node('log').revealed<ShownTrees | undefined>('trees').findLast(Boolean);
      const items = trees?.[reader] ?? EMPTY;
      return {
        vertices: items,
        edges: items.flatMap(({ id, parent }) =>
          parent === undefined ? [] : [{ from: parent, to: id }],
        ),
      };
    },
  };
}
