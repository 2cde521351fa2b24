import {
  type ClusterState,
  type ClusterView,
  clusterView,
  type FieldsView,
  type MessagesView,
  type PackView,
  textRequestsPanel,
  type Tone,
} from '../../framework/authoring/index.ts';
import { lastAppend, type Reply, type Request } from '../parts/group-client.ts';
import type { MembershipRequest, View } from '../parts/membership.ts';
import type { HistoryPrefix, Update } from './chain.ts';

/** The fields that a server publishes for the viewer. */
interface ShownServer {
  readonly role: 'head' | 'middle' | 'tail' | 'new';
  readonly epoch: number;
  readonly sn: number;
}

const TONES: Readonly<Record<ShownServer['role'], Tone>> = {
  head: 'strong',
  tail: 'good',
  middle: 'quiet',
  new: 'warn',
};
const ORDER: readonly string[] = ['head', 'middle', 'tail', 'new'];

/**
 * Returns the item that each update appended, by sequence number, as far as the delivered messages
 * show it. If a number was reused after a head failed, the messages of `server` take precedence.
 */
function itemsOf(server: string, { messages }: ClusterState<ShownServer>): Map<number, string> {
  const forwards = messages.filter(({ type }) => type === 'forward');
  const own = forwards.filter(({ from, to }) => from === server || to === server);
  return new Map(
    [...forwards, ...own].map(({ content }) => [(content as Update).sn, itemOf(content as Update)]),
  );
}

function itemOf({ key, value }: Update): string {
  return key === undefined || value === undefined ? 'retry' : value.trim().split(' ').at(-1)!;
}

const chain: ClusterView = clusterView<ShownServer>({
  layout: 'chain',
  background: ['ask'],
  isHidden: (id) => id === 'auditor',
  node({ id, isClient, fields: { role, epoch } }) {
    if (isClient) return {};
    if (id.startsWith('m')) return { role: 'master' };
    const place = 100 * ORDER.indexOf(role ?? 'new') + Number(id.slice(1));
    return {
      role,
      place,
      tone: TONES[role ?? 'new'],
      detail: `epoch ${epoch ?? 0}`,
    };
  },
  narrate({ id, fields: { role, epoch } }, before) {
    if (epoch === before.epoch) return undefined;
    if (role === 'new')
      return `${id} joins in epoch ${epoch}, and asks the tail for a copy of its state.`;
    const position = role === 'middle' ? 'in the middle' : `the ${role}`;
    return `${id} learns that it is ${position} in epoch ${epoch}.`;
  },
  playground: {
    scenario: 'chain/quiet',
    seed: '1',
    params: { clients: 2, operations: 6, keys: 1, thinkMs: 400, chaosMs: 5000 },
  },
  requests: [
    { label: 'Append to k0', intent: { op: 'append', key: 'k0', thinkMs: 0 } },
    { label: 'Query k0', intent: { op: 'get', key: 'k0', thinkMs: 0 } },
  ],
  panels: [
    {
      kind: 'log',
      title: 'Histories',
      caption:
        'Each box is an update that the server has applied. A dashed box has not reached the ' +
        'tail yet. A retry is a repeated request, which changes nothing.',
      read(state) {
        const chained = state.servers.filter(({ id }) => id.startsWith('s'));
        const tails = chained.filter(({ fields }) => fields.role === 'tail');
        const atTail = Math.max(0, ...tails.map(({ fields }) => fields.sn ?? 0));
        const rows = chained.map(({ id, fields }) => {
          const items = itemsOf(id, state);
          const cells = Array.from({ length: fields.sn ?? 0 }, (_, i) => {
            return { index: i + 1, text: items.get(i + 1) ?? 'new', isFinal: i < atTail };
          });
          return { id, cells };
        });
        return { rows };
      },
    },
    textRequestsPanel(),
  ],
});

const timeline: FieldsView = {
  kind: 'fields',
  title: 'Servers',
  fields: [{ name: 'role' }, { name: 'epoch' }, { name: 'sn', title: 'updates' }],
  strip: { field: 'role', tones: TONES, beside: { name: 'epoch' } },
  story: [{ field: 'epoch', words: 'starts epoch' }],
};

const messageLabels: MessagesView = {
  kind: 'messages',
  words: {
    query: ({ key }: Request) => `read ${key}`,
    update: ({ key }: Request) => `add to ${key}`,
    reply: ({ value }: Reply) => `reply "${lastAppend(value)}"`,
    forward: (update: Update) => `update ${update.sn}: ${itemOf(update)}`,
    version: () => 'latest update?',
    'version.reply': (sn: number | undefined) =>
      sn === undefined ? 'not the tail' : `update ${sn}`,
    ack: ({ sn }: HistoryPrefix) => `ack ${sn}`,
    join: ({ sn }: HistoryPrefix) => `join, have ${sn}`,
    yours: ({ sn }: HistoryPrefix) => `hand over at ${sn}`,
    copy: ({ sn }: HistoryPrefix) => `state up to ${sn}`,
    ask: ({ op }: MembershipRequest) => op,
    'ask.reply': ({ epoch }: View) => `epoch ${epoch}`,
  },
};

export const views: readonly PackView[] = [chain, timeline, messageLabels];
