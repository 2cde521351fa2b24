import {
  type ClusterView,
  clusterView,
  type MessagesView,
  type PackView,
} from '../../framework/authoring/index.ts';

import type { Statements } from './auditor.ts';
import type { Certificate, TreeHead } from './contract.ts';
import { FORGED_KEY } from './lying-log.ts';
import { treePanel } from './tree-view.ts';

interface ShownFields {
  readonly size: number;
  readonly root: string;
  readonly lie: string;
  readonly accusation: string;
  readonly found: string;
}

const cluster: ClusterView = clusterView<ShownFields>({
  background: ['getHead', 'gossip'],
  playground: { scenario: 'ct/quiet', seed: '1', params: { browsers: 2, chaosMs: 6000 } },
  node({ id, isClient, fields: { lie, accusation, size, found } }) {
    if (isClient) return {};
    if (id === 'log')
      return lie === undefined ? { role: 'honest' } : { role: 'lying', tone: 'bad' };
    const detail = `sees ${size ?? 0}`;
    if (accusation !== undefined) return { role: 'accuses the log', tone: 'warn', detail };
    if (found !== undefined) return { role: 'found a forgery', tone: 'warn', detail };
    return { role: id === 'monitor' ? 'watches the log' : 'browser', detail };
  },
  narrate({ id, fields: { accusation, lie, found } }, before) {
    if (accusation !== before.accusation) return `${id} accuses the log: ${accusation}.`;
    if (found !== before.found)
      return "The monitor finds a forged certificate in the log, and warns the domain's owner.";
    return lie === before.lie ? undefined : `The log starts to lie, using the "${lie}" attack.`;
  },
  requests: [
    { label: 'Show b1 an honest certificate', intent: { op: 'issue', browser: 'b1' } },
    { label: 'Show b0 a forged certificate', intent: { op: 'forge', browser: 'b0' } },
    { label: 'Lie: give b0 its own tree', intent: { op: 'split' } },
    { label: 'Lie: omit forged certificates', intent: { op: 'omit' } },
    { label: 'Lie: disguise forgeries', intent: { op: 'disguise' } },
  ],
  panels: [
    treePanel('b0', 'Each box is a hash: of one certificate, or of the two boxes that follow it.'),
    treePanel('monitor', 'An honest log shows every reader the same tree.'),
    {
      kind: 'table',
      title: 'Signed roots',
      caption: 'Each row is the latest signed root that this node has accepted.',
      read: ({ servers }) => ({
        columns: ['node', 'certificates', 'root'],
        rows: servers
          .filter(({ id }) => id !== 'log')
          .map(({ id, fields: { size = 0, root = '' } }) => {
            return { id, cells: [size, root || 'none yet'] };
          }),
      }),
    },
  ],
});

const messageLabels: MessagesView = {
  kind: 'messages',
  words: {
    add: ({ key }: Certificate) => (key === FORGED_KEY ? 'forged certificate' : 'certificate'),
    'add.reply': () => 'signed promise',
    addPostdated: () => 'forged certificate',
    'addPostdated.reply': () => 'postdated promise',
    visit: () => 'certificate + promise',
    'visit.reply': (isAccepted: boolean) => (isAccepted ? 'accepted' : 'rejected'),
    getHead: () => 'latest root?',
    'getHead.reply': ({ content }: TreeHead) => `root of ${content.size}`,
    getConsistency: ({ oldSize, size }: { oldSize: number; size: number }) =>
      `did ${oldSize} grow to ${size}?`,
    'getConsistency.reply': (proof: readonly string[]) =>
      `${proof.length} hash${proof.length === 1 ? '' : 'es'}`,
    getInclusion: () => 'is it in the tree?',
    'getInclusion.reply': (reply: object | null) =>
      reply === null ? 'not found' : 'path to the root',
    getEntries: () => 'get entries',
    'getEntries.reply': (entries: readonly Certificate[]) => `${entries.length} new`,
    gossip: ({ heads, scts }: Statements) =>
      heads.length + scts.length > 1 ? 'evidence' : 'my root',
    lie: ({ lie }: { lie: string }) => lie,
    'lie.reply': () => 'ok',
  },
};

export const views: readonly PackView[] = [cluster, messageLabels];
