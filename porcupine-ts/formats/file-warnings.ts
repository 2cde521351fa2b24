/** Warnings that the readers of several layouts share. */
import { shown } from '../model/excerpt.ts';
import { NO_REPLY } from '../reading/outcomes.ts';
import type { HistoryWarning } from './annotated-history.ts';

/** Says how to turn a field into the key. */
export const KEY_ADVICE = 'If it holds the key, name it "key"';

/** The maximum number of different errors that get a warning each. */
const MAX_ERRORS = 20;

/** Quotes the errors for which reads were not checked, because one may mean an absent key. */
export class SetAsideReads {
  private readonly errors = new Map<string, { line: number; text: string; count: number }>();

  add(line: number, error: unknown, key: unknown): void {
    const text = shown(error);
    const whole = typeof error === 'string' ? error : text;
    // An error may name its key, and a key such as "deadline" says nothing about the reply.
    const isMisleading = typeof key === 'string' && NO_REPLY.test(key);
    if (NO_REPLY.test(isMisleading ? whole.replaceAll(key, '') : whole)) return;
    // Errors that differ only in an address or a number are of one kind.
    const kind = text.replaceAll(/\d+/g, '0');
    const earlier = this.errors.get(kind);
    if (earlier === undefined) this.errors.set(kind, { line, text, count: 1 });
    else earlier.count++;
  }

  warnings(): HistoryWarning[] {
    const all = [...this.errors.values()];
    const [next, ...rest] = all.splice(MAX_ERRORS);
    if (next !== undefined) {
      const count = rest.reduce((sum, one) => sum + one.count, next.count);
      all.push({ line: next.line, text: `${next.text} or yet another one`, count });
    }
    return all.map(({ line, text, count }) => ({
      line,
      message:
        `${count === 1 ? '1 read' : `${count} reads`} with the error ${text} ` +
        `${count === 1 ? 'was' : 'were'} not checked. If it means that the key is absent, ` +
        'record null as the result, without an error',
    }));
  }
}

/** Warns of each ignored field that could be the key, because its values both differ and repeat. */
export function possibleKeyWarnings<Row>(
  rows: readonly Row[],
  names: readonly string[],
  read: (row: Row, name: string) => { line: number; value: unknown },
): HistoryWarning[] {
  return names.flatMap((name) => {
    const cells = rows.map((row) => read(row, name)).filter(({ value }) => (value ?? '') !== '');
    const { size } = new Set(cells.map(({ value }) => value));
    // Two operations are too few for a key to repeat.
    if (size < 2 || (size === rows.length && size > 2)) return [];
    const message = `the field ${shown(name)} was not read. ${KEY_ADVICE}`;
    return { line: cells[0]!.line, message };
  });
}
