/** Parts of the views and lessons of systems whose clients read strings and append to them. */
import type { Panel } from '../../pack/panels.ts';
import type { Move } from '../../pack/moves.ts';
import { requestsPanel } from './latest-requests.ts';

interface TextInput {
  readonly op?: string;
  readonly key?: string;
  readonly value?: string;
}

/** The maximum number of appended items that a cell shows. */
const MAX_ITEMS = 4;

/** Returns a move that starts a new client, which reads the key `k0` or appends to it. */
export function textRequest(op: 'get' | 'append', atMs: number): Move {
  return { do: 'request', intent: { op, key: 'k0', thinkMs: 0 }, atMs };
}

function listItems(value: string): string {
  const items = value.split(' ').filter((item) => item !== '');
  const listed = items.slice(-MAX_ITEMS).join(', ');
  return items.length > MAX_ITEMS ? `..., ${listed}` : listed || 'empty';
}

/**
 * Returns a panel with one row per client, which shows the client's latest request and its result.
 * @param describe formats the string that a request returned. Default: a read lists the appended
 *   items, and an append shows `done`
 */
export function textRequestsPanel<F>(describe?: (value: string) => string): Panel<F> {
  return requestsPanel<F, TextInput, { readonly value?: string }>({
    request({ op, key, value = '' }) {
      if (op === 'append') return `add ${value.trim()} to ${key}`;
      return op === 'get' ? `read ${key}` : undefined;
    },
    reply: ({ op }, { value = '' }) =>
      describe?.(value) ?? (op === 'append' ? 'done' : listItems(value)),
  });
}
