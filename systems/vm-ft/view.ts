import {
  type ClusterView,
  clusterView,
  type DataCell,
  type FieldsView,
  type NodeState,
  type MessagesView,
  type PackView,
  type Sent,
  textRequestsPanel,
  type Tone,
} from '../../framework/authoring/index.ts';
import type { HostRole } from './contract.ts';
import type { Interrupt, Packet, Reply } from './guest.ts';
import type { InGeneration } from './host.ts';
import type { Entry } from './log.ts';

/** The fields that a host publishes for the viewer. */
interface ShownHost {
  readonly role: HostRole;
  readonly generation: number;
  readonly isAlone: boolean;
  /** The number of log entries that the primary has written, or that the backup has replayed. */
  readonly entries: number;
  /** The number of outputs that the primary delays until the backup acknowledges their entries. */
  readonly held: number;
  /**
   * The generation (number of the primary-backup pair) in which the host won the test-and-set on
   * the shared disk and went live.
   */
  readonly live: number;
}

const TONES: Readonly<Record<HostRole, Tone>> = {
  primary: 'strong',
  backup: 'good',
  spare: 'quiet',
};

/** The number of recent messages that are searched for log entries to show in the viewer. */
const RECENT_MESSAGES = 50;

/**
 * Returns the label of a log entry: the kind of interrupt for an interrupt entry ("disk" for a
 * completed write), and otherwise the kind of the entry.
 */
function subjectOf({ kind, data }: Entry): string {
  const subject = kind === 'interrupt' ? (data as Interrupt).kind : kind;
  return subject === 'written' ? 'disk' : subject;
}

/** Returns the result of a host's latest test-and-set since it last joined a pair. */
function testAndSetOf({ updates, fields }: NodeState<ShownHost>): DataCell {
  if (fields.role === 'primary' && fields.isAlone === true && fields.live !== undefined) {
    return { text: 'won', tone: 'good' };
  }
  if (fields.role !== 'spare') return '-';
  // A host's role changes to `spare` when it loses the test-and-set, but also when it boots. The
  // two cases differ in that only booting changes the published `generation` as well.
  const change = updates.findLast(({ changed }) => changed.role !== undefined)?.changed;
  const hasLost = change?.role === 'spare' && change.generation === undefined;
  return hasLost ? { text: 'lost', tone: 'bad' } : '-';
}

/** Formats the random token at the start of a reply, which the guest picks once per key. */
function orderNumberOf(value: string): string {
  return `order ${value.slice(0, value.indexOf('.'))}`;
}

const cluster: ClusterView = clusterView<ShownHost>({
  isHidden: (id) => id === 'auditor',
  background: ['beat', 'received', 'join', 'log: timer'],
  node({ isClient, fields: { role = 'spare', generation, isAlone } }) {
    if (isClient) return {};
    if (role === 'spare') return { role, tone: TONES.spare };
    const caption = isAlone === true ? 'live alone' : role;
    return { role: caption, tone: TONES[role], detail: `pair ${generation}` };
  },
  narrate({ id, fields: { role, isAlone, held = 0 } }, before) {
    if (role === 'spare' && before.role !== undefined && before.role !== role) {
      return `${id} lost the test-and-set on the shared disk, so it stops its guest.`;
    }
    if (role === 'primary' && isAlone === true && before.isAlone === false) {
      return `${id} suspects that its peer has failed, and goes live.`;
    }
    return held > (before.held ?? 0)
      ? `${id} holds an output until the backup has acknowledged its log entry.`
      : undefined;
  },
  playground: {
    scenario: 'vm-ft/quiet',
    seed: '1',
    params: { clients: 1, operations: 8, keys: 1, thinkMs: 200 },
  },
  requests: [
    { label: 'Append to k0', intent: { op: 'append', key: 'k0', thinkMs: 0 } },
    { label: 'Read k0', intent: { op: 'get', key: 'k0', thinkMs: 0 } },
  ],
  panels: [
    {
      kind: 'log',
      title: 'Logging channel',
      caption: 'These log entries have reached the backup. A solid box has been replayed.',
      read({ messages, servers }) {
        const newest = Math.max(...servers.map(({ fields }) => fields.generation ?? 0));
        const backups = servers.filter(({ fields }) => fields.role === 'backup');
        const last = messages.findLastIndex(({ type }) => type === 'entry');
        const entries = messages
          .slice(Math.max(0, last - RECENT_MESSAGES), last + 1)
          .filter(({ type }) => type === 'entry')
          .map(({ content }) => content as InGeneration & { readonly entry: Entry })
          .filter(({ generation }) => generation === newest)
          .map(({ entry }) => [entry.sn, entry] as const);
        return {
          rows: backups.map(({ id, fields }) => ({
            id,
            cells: [...new Map(entries).values()].map((entry) => ({
              index: entry.sn,
              text: subjectOf(entry),
              tone: entry.kind === 'output' ? 'warn' : 'quiet',
              isFinal: entry.sn <= (fields.entries ?? 0),
              detail: `${subjectOf(entry)} at step ${entry.ic}`,
            })),
          })),
        };
      },
    },
    {
      kind: 'table',
      title: 'Outputs',
      caption:
        'An output is a reply or a disk write. It is held until the backup has its log entry.',
      read: ({ servers }) => ({
        columns: ['primary', 'entries logged', 'outputs held'],
        rows: servers
          .filter(({ fields }) => fields.role === 'primary')
          .map(({ id, fields: { entries = 0, held = 0 } }) => ({ id, cells: [entries, held] })),
      }),
    },
    {
      kind: 'table',
      title: 'Test-and-set on the shared disk',
      read: ({ servers }) => ({
        columns: ['host', 'result'],
        rows: servers.map((host) => ({ id: host.id, cells: [testAndSetOf(host)] })),
      }),
    },
    textRequestsPanel(orderNumberOf),
  ],
});

const timeline: FieldsView = {
  kind: 'fields',
  title: 'Hosts',
  fields: [{ name: 'role' }, { name: 'generation' }, { name: 'live', title: 'went live in' }],
  strip: { field: 'role', tones: TONES, beside: { name: 'generation' } },
  story: [{ field: 'live', words: 'goes live in generation' }],
};

const messageLabels: MessagesView = {
  kind: 'messages',
  words: {
    packet: ({ key, text }: Packet) => `${text === undefined ? 'read' : 'add to'} ${key}`,
    reply: ({ value }: Reply) => orderNumberOf(value),
    entry: ({ entry }: { readonly entry: Entry }) => `log: ${subjectOf(entry)}`,
    received: ({ sn }: { readonly sn: number }) => `ack ${sn}`,
    beat: () => 'heartbeat',
    join: () => 'offer to back up',
    copy: (_: InGeneration, { to }: Sent) => ({
      short: 'copy of the guest',
      told: `sends a copy of the guest to ${to}, which becomes its new backup`,
    }),
  },
};

export const views: readonly PackView[] = [cluster, timeline, messageLabels];
