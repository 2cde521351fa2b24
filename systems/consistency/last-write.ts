/** The guarantee of a register whose read and write quorums overlap. */
import type { Check, HistoryLine } from '../../framework/authoring/index.ts';

interface Access {
  readonly op: string;
  readonly key: string;
  readonly value?: string;
}

const accessOf = ({ input }: HistoryLine): Access => input as Access;
const precedes = ({ completed = Infinity }: HistoryLine, later: HistoryLine): boolean =>
  completed < later.invoked;

/** Returns why a finished read is stale or invented, or undefined if it is neither. */
function problemOf(read: HistoryLine, history: readonly HistoryLine[]): string | undefined {
  const { key } = accessOf(read);
  const { value } = read.output as { readonly value: string | null };
  const writes = history.filter((one) => accessOf(one).op === 'write' && accessOf(one).key === key);
  const start = `${read.client} read ${key} = ${JSON.stringify(value)}`;
  // A script may write the same value several times.
  const sources = writes.filter((one) => accessOf(one).value === value && !precedes(read, one));
  if (value !== null && sources.length === 0) return `${start}, which no client had written`;
  const newer = writes.find(
    (one) => precedes(one, read) && sources.every((source) => precedes(source, one)),
  );
  if (newer === undefined) return undefined;
  const replacement = JSON.stringify(accessOf(newer).value);
  return `${start}, although the later write of ${replacement} by ${newer.client} had completed`;
}

/**
 * Checks that a read returns the last completed write, or one that is concurrent with that write or
 * with the read. This is weaker than linearizability, because two reads may disagree about a write
 * that is still in progress.
 */
export const readsSeeLastWrite: Check = {
  name: 'a read returns the last completed write',
  description: 'a read returns no value that was overwritten before the read started',
  judge({ history }) {
    for (const line of history) {
      if (line.status !== 'ok' || accessOf(line).op !== 'read') continue;
      const message = problemOf(line, history);
      if (message === undefined) continue;
      return {
        verdict: 'violation',
        class: 'safety',
        message,
        kind: 'a read missed a write',
        event: line.event,
      };
    }
    return undefined;
  },
};
