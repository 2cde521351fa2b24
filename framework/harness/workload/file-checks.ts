/** The checks of the file workload. They follow Table 1 of the GFS paper (SOSP 2003). */
import { ILLEGAL, type Model } from '../../../porcupine-ts/index.ts';
import type { HistoryLine } from '../define/history.ts';
import type { Check } from '../judge/check.ts';
import { linearizable } from '../judge/linearizable.ts';
import { judgedOn } from '../judge/part-of-history.ts';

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

function quote(block: string | undefined): string {
  return block === undefined || block === '' ? 'no data' : `"${block}"`;
}

/**
 * Returns a check that calls `problemOf` for each completed read, with the blocks that were read
 * and all operations on the same file. `problemOf` describes a violation or returns undefined.
 */
function checkReads(
  name: string,
  description: string,
  problemOf: (blocks: readonly string[], read: Access, accesses: Access[]) => string | undefined,
): Check {
  return {
    name,
    description,
    judge({ history }) {
      const accesses = history
        .map((line) => ({ ...(line.input as FileInput), line, result: line.output ?? {} }))
        .filter(({ op }) => !NAME_OPS.has(op)) as Access[];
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
        const problem = problemOf(
          result.blocks ?? [],
          read,
          accesses.filter((one) => one.path === path),
        );
        if (problem !== undefined) return report(problem);
      }
      return undefined;
    },
  };
}

/** Checks that every later read finds an acknowledged record, whole, at the returned offset. */
export const recordsAreAtTheirOffsets: Check = checkReads(
  'records are at their offsets',
  'every replica has an acknowledged record, whole, at the offset that the append returned',
  (blocks, read, accesses) => {
    const appends = accesses.filter((one) => one.op === 'append' && precedes(one, read));
    for (const append of appends) {
      for (const [i, block] of append.blocks!.entries()) {
        const at = append.result.offset! + i;
        if (blocks[at] === block) continue;
        return (
          `found ${quote(blocks[at])} at offset ${at}, where ` +
          `the append of "${block}" was acknowledged`
        );
      }
    }
    // Two equal records are both found at one offset, although one of them is lost.
    const offsets = appends.map(({ result }) => result.offset!);
    const shared = offsets.find((offset, i) => offsets.indexOf(offset) < i);
    if (shared === undefined) return undefined;
    return `found one record at offset ${shared}, where two appends were acknowledged`;
  },
);

/** Checks that each block holds the last acknowledged write, or a write that overlapped it. */
export const writesAreDefined: Check = checkReads(
  'writes are defined',
  'each block holds the last acknowledged write, or a write that was concurrent with it',
  (blocks, read, accesses) => {
    const known = new Set(accesses.flatMap((one) => one.blocks ?? []));
    const unknown = blocks.find((block) => block !== '' && !known.has(block));
    if (unknown !== undefined) return `found "${unknown}", which no client wrote to this file`;
    const writes = accesses.filter(({ op }) => op === 'write');
    for (const write of writes.filter((one) => precedes(one, read))) {
      for (const [i, block] of write.blocks!.entries()) {
        const at = write.offset! + i;
        const found = blocks[at] ?? '';
        const sources = writes.filter((one) => one.blocks![at - one.offset!] === found);
        if (sources.some((source) => !precedes(source, write))) continue;
        return (
          `found ${quote(found)} at offset ${at}, after the ` +
          `write of "${block}" was acknowledged`
        );
      }
    }
    return undefined;
  },
);

/** Checks that reads agree on every written block once all writes have been acknowledged. */
export const writesAreConsistent: Check = checkReads(
  'writes are consistent',
  'after all writes have succeeded, all replicas have the same data',
  (blocks, read, accesses) => {
    const writes = accesses.filter(({ op }) => op === 'write');
    const isFinal = (one: Access): boolean =>
      one.op === 'read' &&
      one.line.status === 'ok' &&
      writes.every((write) => precedes(write, one));
    if (writes.length === 0 || !isFinal(read)) return undefined;
    const first = accesses.find(isFinal)!.result.blocks ?? [];
    const at = blocks.findIndex((block, i) => block !== (first[i] ?? ''));
    if (at < 0) return undefined;
    return `found ${quote(blocks[at])} at offset ${at}, but another read found ${quote(first[at])}`;
  },
);

/** Checks that no append is stored twice. Record append in GFS does not promise this. */
export const recordsAreUnique: Check = checkReads(
  'records are unique',
  'a file contains a record at most as often as it was appended',
  (blocks, _, accesses) => {
    const written = accesses.flatMap((one) => one.blocks ?? []);
    const found = new Map<string, number>();
    for (const block of blocks.filter((one) => one !== '')) {
      const times = (found.get(block) ?? 0) + 1;
      found.set(block, times);
      if (times === 1 || times <= written.filter((one) => one === block).length) continue;
      return `found "${block}" ${times === 2 ? 'twice' : `${times} times`}`;
    }
    return undefined;
  },
);
