import type { HistoryData } from './history-data.ts';

/**
 * Returns, in call order, the operations whose description, client or metadata contains the query,
 * ignoring case. The query `:12` finds the operation on line 12 of the file.
 */
export function foundIn(data: HistoryData, query: string): number[] {
  const wanted = query.trim().toLowerCase();
  if (wanted === '') return [];
  const line = /^:(\d+)$/.exec(wanted);
  if (line !== null) {
    const at = data.line.indexOf(Number(line[1]));
    return at < 0 ? [] : [at];
  }
  const clients = data.clients.map((name) => name.toLowerCase().includes(wanted));
  // Search each distinct description only once.
  const texts = new Map<number, boolean>();
  const found: number[] = [];
  for (let operation = 0; operation < data.length; operation++) {
    if (clients[data.client[operation] as number] === true) {
      found.push(operation);
      continue;
    }
    const id = data.textId(operation);
    let isIn = texts.get(id);
    if (isIn === undefined) {
      texts.set(id, (isIn = data.textOf(operation).toLowerCase().includes(wanted)));
    }
    if (isIn || data.moreOf(operation).toLowerCase().includes(wanted)) found.push(operation);
  }
  return found;
}
