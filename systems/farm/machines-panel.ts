/** Draws each machine's memory, and which work its network card and its CPU have done. */
import type {
  ClusterState,
  DataCell,
  DataTable,
  DeliveredMessage,
  Panel,
} from '../../framework/authoring/index.ts';
import type { ObjectRead } from './contract.ts';

/** The objects in a machine's memory, by key. The viewer receives them under the name `memory`. */
export type RevealedMemory = Readonly<Record<string, ObjectRead>>;

/** The records of a commit, which a coordinator writes into the memory of other machines. */
const WRITES = new Set(['LOCK', 'COMMIT-BACKUP', 'COMMIT-PRIMARY']);

function memoryCell(memory: RevealedMemory): DataCell {
  const objects = Object.entries(memory);
  const text = objects
    .map(([key, { value, version }]) => `${key} $${value}, v${version}`)
    .join('; ');
  return objects.some(([, { isLocked }]) => isLocked)
    ? { text: `${text}, locked`, tone: 'warn' }
    : text;
}

function cardCell(received: readonly DeliveredMessage[]): DataCell {
  const remote = received.filter(({ from, to }) => from !== to);
  const reads = remote.filter(({ type }) => type === 'read').length;
  const writes = remote.filter(({ type }) => WRITES.has(type)).length;
  const text = [reads > 0 && `${reads} R`, writes > 0 && `${writes} W`].filter(Boolean).join(', ');
  return text === '' ? 'idle' : { text, tone: 'strong' };
}

function cpuCell(received: readonly DeliveredMessage[]): DataCell {
  const types = new Set(received.map(({ type }) => type));
  if (types.has('transact')) return { text: 'coordinates', tone: 'warn' };
  return types.has('LOCK') ? { text: 'locks', tone: 'warn' } : 'idle';
}

function readMachines({ servers, messages, operations }: ClusterState): DataTable {
  const lastMs = operations.at(-1)?.fromMs ?? Infinity;
  // Include the transactions that are concurrent with the latest one.
  const first = operations.find(({ untilMs = Infinity }) => untilMs > lastMs);
  const startMs = first?.fromMs ?? lastMs;
  const latest = messages.slice(messages.findLastIndex(({ atMs }) => atMs < startMs) + 1);
  const rows = servers.flatMap((server) => {
    const memory = server.revealed<RevealedMemory>('memory').at(-1);
    if (memory === undefined) return [];
    const received = latest.filter(({ to }) => to === server.id);
    return { id: server.id, cells: [memoryCell(memory), cardCell(received), cpuCell(received)] };
  });
  return { columns: ['', 'memory', 'network card', 'CPU'], rows };
}

export const machinesPanel: Panel = {
  kind: 'table',
  title: 'Machines',
  caption:
    'The reads (R), writes (W) and CPU work that the latest transaction has waited for. v is a ' +
    'version.',
  isForLessons: true,
  read: readMachines,
};
