/** The checks of the file workload. They follow Table 1 of the GFS paper (SOSP 2003). */
import { ILLEGAL, type Model } from '../../../porcupine-ts/index.ts';
import type { HistoryLine } from '../../definitions/define/history.ts';
import type { Check } from '../../definitions/define/check.ts';
import { linearizable } from '../../definitions/judge/linearizable.ts';
import { judgedOn } from '../../definitions/judge/part-of-history.ts';

/** A recorded file operation. Offsets count blocks. Blocks may be repeated. */
export interface FileInput {
  readonly op: 'create' | 'stat' | 'rename' | 'append' | 'write' | 'read';
  readonly path: string;
  /** The new path of a renamed file. */
  readonly to?: string | undefined;
  readonly offset?: number | undefined;
  readonly blocks?: readonly string[] | undefined;
}

/** The result of a file operation. */
export interface FileResult {
  /** `exists`, `not-found` or an error of the system's own. Undefined if the call succeeded. */
  readonly error?: string | undefined;
  /** True if a mutation failed part-way. It stays pending in the history. */
  readonly isIncomplete?: boolean | undefined;
  /** The offset at which a record was appended. */
  readonly offset?: number | undefined;
  /** The blocks that were read. Padding is the empty string. */
  readonly blocks?: readonly string[] | undefined;
}

const NAME_OPS = new Set(['create', 'stat', 'rename']);

const namespaceModel: Model<readonly string[], FileInput, FileResult> = {
  name: 'namespace',
  init: () => [],
  step(paths, { op, path, to }, result) {
    let error: string | undefined;
    if (op !== 'create' && !paths.includes(path)) error = 'not-found';
    else if (op !== 'stat' && paths.includes(to ?? path)) error = 'exists';
    if (result !== undefined && result.error !== error) return ILLEGAL;
    if (error !== undefined || op === 'stat') return paths;
    return [...paths.filter((other) => other !== path), to ?? path].toSorted();
  },
  isReadOnly: ({ op }, { error }) => op === 'stat' || error !== undefined,
  describeOperation({ op, path, to }, result) {
    const outcome = result === undefined ? '?' : (result.error ?? 'ok');
    return `${op}(${to === undefined ? path : `${path}, ${to}`}) -> ${outcome}`;
  },
};

/** Checks that `create`, `stat` and `rename` are linearizable. */
export const namesAreLinearizable: Check = judgedOn(
  linearizable(namespaceModel, { name: 'names are linearizable' }),
  (line) => (NAME_OPS.has((line.input as FileInput).op) ? [line] : []),
);

/** An operation on the contents of a file. */
interface Access extends FileInput {
  readonly line: HistoryLine;
  readonly result: FileResult;
}

function precedes(first: Access, second: Access): boolean {
  return (first.line.completed ?? Infinity) < second.line.invoked;
}

/** Sorts operations by their completion. Those that never completed come last. */
function byCompletion(accesses: readonly Access[]): Access[] {
  const endOf = ({ line }: Access): number => line.completed ?? Number.MAX_VALUE;
  return accesses.toSorted((a, b) => endOf(a) - endOf(b));
}

function quote(block: string | undefined): string {
  return block === undefined || block === '' ? 'no data' : `"${block}"`;
}

/** Describes the violation in the blocks that a read has returned, or returns undefined. */
type ReadCheck = (blocks: readonly string[], read: Access) => string | undefined;

/**
 * Returns a check of the completed reads, which it visits in the order of their calls.
 * @param start - indexes all operations on one file, so that a read costs only its own length
 */
function checkReads(
  name: string,
  description: string,
  start: (accesses: readonly Access[]) => ReadCheck,
): Check {
  return {
    name,
    description,
    judge({ history }) {
      const accesses = history
        .map((line) => ({ ...(line.input as FileInput), line, result: line.output ?? {} }))
        .filter(({ op }) => !NAME_OPS.has(op)) as Access[];
      const files = new Map<string, ReadCheck>();
      for (const read of accesses) {
        const { op, path, line, result } = read;
        const report = (problem: string) => {
          const message = `${line.client}'s ${op} of ${path} ${problem}`;
          return {
            verdict: 'violation',
            class: 'safety',
            kind: name,
            message,
            event: line.event,
          } as const;
        };
        if (result.error !== undefined) return report(`was valid, but returned "${result.error}"`);
        if (op !== 'read' || line.status !== 'ok') continue;
        if (!files.has(path)) files.set(path, start(accesses.filter((one) => one.path === path)));
        const problem = files.get(path)!(result.blocks ?? [], read);
        if (problem !== undefined) return report(problem);
      }
      return undefined;
    },
  };
}

/** Returns how often each block occurs in the appends and writes. */
function countBlocks(accesses: readonly Access[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const block of accesses.flatMap((one) => one.blocks ?? []))
    counts.set(block, (counts.get(block) ?? 0) + 1);
  return counts;
}

/** Checks that every later read finds an acknowledged record, whole, at the returned offset. */
export const recordsAreAtTheirOffsets: Check = checkReads(
  'records are at their offsets',
  'every replica has an acknowledged record, whole, at the offset that the append returned',
  (accesses) => {
    const appends = accesses.filter(({ op }) => op === 'append');
    const offsets = new Set<number | undefined>();
    /** The first append that was acknowledged at the offset of an earlier one. */
    const duplicate = byCompletion(appends).find(
      ({ result }, earlier) => offsets.add(result.offset).size === earlier,
    );
    return (blocks, read) => {
      for (const append of appends) {
        if (!precedes(append, read)) continue;
        const offset = append.result.offset!;
        const i = append.blocks!.findIndex((block, part) => blocks[offset + part] !== block);
        if (i < 0) continue;
        return (
          `found ${quote(blocks[offset + i])} at offset ${offset + i}, where ` +
          `the append of "${append.blocks![i]}" was acknowledged`
        );
      }
      // Two equal records are both found at one offset, although one of them is lost.
      if (duplicate === undefined || !precedes(duplicate, read)) return undefined;
      const { offset } = duplicate.result;
      return `found one record at offset ${offset}, where two appends were acknowledged`;
    };
  },
);

/** Checks that each block holds the last acknowledged write, or a write that overlapped it. */
export const writesAreDefined: Check = checkReads(
  'writes are defined',
  'each block holds the last acknowledged write, or a write that was concurrent with it',
  (accesses) => {
    const known = countBlocks(accesses);
    const writes = byCompletion(accesses.filter(({ op }) => op === 'write'));
    /** The write that was the last to complete, by the offset and the block that it wrote there. */
    const sources = new Map<string, Access>();
    for (const write of writes)
      for (const [i, block] of write.blocks!.entries())
        sources.set(`${write.offset! + i} ${block}`, write);
    /** For each offset, the write that was called last among those that precede the read. */
    const latest = new Map<number, Access>();
    let preceding = 0;
    return (blocks, read) => {
      const unknown = blocks.find((block) => block !== '' && !known.has(block));
      if (unknown !== undefined) return `found "${unknown}", which no client wrote to this file`;
      while (preceding < writes.length && precedes(writes[preceding]!, read)) {
        const write = writes[preceding++]!;
        for (let at = write.offset!; at < write.offset! + write.blocks!.length; at++)
          if ((latest.get(at) ?? write).line.invoked <= write.line.invoked) latest.set(at, write);
      }
      for (const [at, write] of latest) {
        const source = sources.get(`${at} ${blocks[at] ?? ''}`);
        if (source !== undefined && !precedes(source, write)) continue;
        return (
          `found ${quote(blocks[at])} at offset ${at}, after the ` +
          `write of "${write.blocks![at - write.offset!]}" was acknowledged`
        );
      }
      return undefined;
    };
  },
);

/** Checks that reads agree on every written block once all writes have been acknowledged. */
export const writesAreConsistent: Check = checkReads(
  'writes are consistent',
  'after all writes have succeeded, all replicas have the same data',
  (accesses) => {
    const last = byCompletion(accesses.filter(({ op }) => op === 'write')).at(-1);
    let firstBlocks: readonly string[] | undefined;
    return (blocks, read) => {
      if (last === undefined || !precedes(last, read)) return undefined;
      const first = (firstBlocks ??= blocks);
      const at = blocks.findIndex((block, i) => block !== (first[i] ?? ''));
      if (at < 0) return undefined;
      const other = quote(first[at]);
      return `found ${quote(blocks[at])} at offset ${at}, but another read found ${other}`;
    };
  },
);

/** Checks that no append is stored twice. Record append in GFS does not promise this. */
export const recordsAreUnique: Check = checkReads(
  'records are unique',
  'a file contains a record at most as often as it was appended',
  (accesses) => {
    const written = countBlocks(accesses);
    return (blocks) => {
      const found = new Map<string, number>();
      for (const block of blocks.filter((one) => one !== '')) {
        const times = (found.get(block) ?? 0) + 1;
        found.set(block, times);
        if (times === 1 || times <= (written.get(block) ?? 0)) continue;
        return `found "${block}" ${times === 2 ? 'twice' : `${times} times`}`;
      }
      return undefined;
    };
  },
);
