import { blocksOf, type Content, type Range } from './content.ts';

/** The payload of a trace record with the label `lost bytes`: what a crash did to one file. */
export interface LostBytes {
  readonly file: string;
  readonly zeroed: readonly Range[];
  /** The ranges that hold earlier data again. */
  readonly reverted: readonly Range[];
  /** The range after the file's new end. Empty if the file has not become shorter. */
  readonly lost: readonly Range[];
}

/** Compares the content of a file before and after a crash. */
export function lostBytes(
  file: string,
  before: Content,
  after: Content,
  blockBytes: number,
): LostBytes {
  const zeroed: Range[] = [];
  const reverted: Range[] = [];
  /** The list that has the damage of the previous block. */
  let previous: Range[] | undefined;
  for (let [from, to] of blocksOf([0, after.length], blockBytes)) {
    while (from < to && before[from] === after[from]) from++;
    while (from < to && before[to - 1] === after[to - 1]) to--;
    const list = from === to ? undefined : isZero(after, from, to) ? zeroed : reverted;
    if (list !== undefined) {
      const continues =
        list === previous && (list === reverted || isZero(after, list.at(-1)![1], from));
      list.push([continues ? list.pop()![0] : from, to]);
    }
    previous = list;
  }
  const lost: Range[] = after.length < before.length ? [[after.length, before.length]] : [];
  return { file, zeroed, reverted, lost };
}

function isZero(content: Content, from: number, to: number): boolean {
  for (let at = from; at < to; at++) if (content[at] !== 0 && content[at] !== '\0') return false;
  return true;
}
