/** Describes a write that compacts a log, whose entries change their place without being lost. */
import { storageRecordText } from '../../common/decoded.ts';
import { differences, isEqual, pathText, type Difference } from './differences.ts';

/**
 * Returns the differences between two contents of a file. A list that gets shorter is one
 * difference if its entries have moved up, or if the same write saves a snapshot.
 */
export function writtenDifferences(old: unknown, value: unknown, file: string): Difference[] {
  const isRemoval = (one: Difference): boolean =>
    one.value === undefined && typeof one.path.at(-1) === 'number';
  // The reference Raft merges its records into the first one, which then describes the whole log.
  const found = differences(old, value, [file]).filter(
    (one) =>
      !isRemoval(one) || one.path.at(-1) === 0 || storageRecordText(file, one.old) === undefined,
  );
  const hasSnapshot = found.some(({ path }) => path.slice(1).includes('snapshot'));
  const lists = new Map<string, Difference>();
  for (const removal of found.filter(isRemoval)) {
    const path = removal.path.slice(0, -1);
    const list = { path, old: partAt(old, path), value: partAt(value, path) };
    const hasMoved = found.some(
      (one) =>
        one.old !== undefined &&
        isEqual(one.value, removal.old) &&
        isEqual(one.path.slice(0, -1), path),
    );
    if (hasSnapshot || hasMoved) lists.set(pathText(path), list);
  }
  return [...new Set(found.map((one) => lists.get(pathText(one.path.slice(0, -1))) ?? one))];
}

function partAt(content: unknown, [, ...keys]: Difference['path']): unknown {
  return keys.reduce((part, key) => (part as Record<string, unknown> | undefined)?.[key], content);
}
