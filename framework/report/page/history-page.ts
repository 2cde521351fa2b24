import type { Annotation, DescribedPart, LinearizationInfo } from '../../../porcupine-ts/index.ts';
import { VERSION } from '../../common/version.ts';
import { toJson } from '../json.ts';
import {
  PART_VERDICTS,
  type Core,
  type HistoryAbout,
  type HistoryJson,
  type PartViolation,
} from './history-parts.ts';
import { packNumbers, packTexts } from './packed.ts';
import { areWhole, packStamps } from './packed-stamps.ts';
import { writePage } from './page-file.ts';
import { sum } from '../../common/sum.ts';

/** A checked history file with its verdict, as input for {@link historyPage}. */
export interface CheckedFile extends Pick<
  HistoryAbout,
  | 'file'
  | 'model'
  | 'verdict'
  | 'undecided'
  | 'unchecked'
  | 'hasWarnings'
  | 'steps'
  | 'remarks'
  | 'levels'
> {
  readonly info: LinearizationInfo;
  /** Extra information on each operation, in the order of `info.operations`. */
  readonly notes: readonly OperationNote[];
  readonly core?: Core | undefined;
}

/** The metadata of an operation in a history file. */
export interface OperationNote {
  /** The 1-based line number in the file, or 0 if it is unknown. */
  readonly line: number;
  /** Virtual times in µs. */
  readonly invokedUs?: number | undefined;
  readonly completedUs?: number | undefined;
  /** All other metadata as JSON, or '' if there is none. */
  readonly more: string;
}

/**
 * Encodes the data of a page that shows a history.
 * @param textMax descriptions with more characters than this are shortened in the middle
 */
export function historyPage(checked: CheckedFile, textMax: number): Uint8Array {
  const { info, notes, core } = checked;
  // Sort by call time. Adjacent rows then have similar values, which compress well.
  const order = info.operations
    .map((_, index) => index)
    .toSorted((a, b) => info.operations[a]!.call - info.operations[b]!.call || a - b);
  const numberOf = new Uint32Array(order.length);
  for (const [number, index] of order.entries()) numberOf[index] = number;
  const renumbered = (indices: readonly number[]): number[] =>
    indices.map((index) => numberOf[index]!);
  const texts = new Shortener(textMax);
  const operations = operationTables(info, notes, order, texts);
  const parts = partTables(info.parts, renumbered, texts);
  const violations = info.parts.flatMap(({ violation }, part): PartViolation[] => {
    if (violation === undefined) return [];
    const { operation, operations: involved, kind, reason } = violation;
    const culprit = numberOf[operation]!;
    return [{ part, culprit, involved: renumbered(involved), kind, reason }];
  });
  const about: HistoryAbout = {
    file: checked.file,
    model: checked.model,
    verdict: checked.verdict,
    ...(checked.undecided === undefined ? {} : { undecided: checked.undecided }),
    ...(checked.hasWarnings === true && { hasWarnings: true }),
    ...(checked.unchecked === undefined ? {} : { unchecked: checked.unchecked }),
    steps: checked.steps,
    ...(checked.levels === undefined ? {} : { levels: checked.levels }),
    stamps: operations.stamps,
    hasTimes: operations.hasTimes,
    counts: { operations: order.length, ...parts.counts },
    ...(core === undefined ? {} : { core: { ...core, operations: renumbered(core.operations) } }),
    remarks: [...checked.remarks, ...texts.remarks()],
  };
  const json: HistoryJson = { violations, annotations: shortened(info.annotations, texts) };
  return writePage(
    { kind: 'history', faultlab: VERSION, about },
    {
      ...operations.tables,
      ...parts.tables,
      violations: new TextEncoder().encode(toJson(json.violations)),
      annotations: new TextEncoder().encode(toJson(json.annotations)),
    },
  );
}

function shortened(annotations: readonly Annotation[], texts: Shortener): Annotation[] {
  return annotations.map((annotation) => ({
    ...annotation,
    description: texts.shorten(annotation.description),
  }));
}

interface OperationTables {
  readonly stamps: 'whole' | 'real';
  readonly hasTimes: boolean;
  readonly tables: Readonly<Record<string, Uint8Array>>;
}

function operationTables(
  { operations }: LinearizationInfo,
  notes: readonly OperationNote[],
  order: readonly number[],
  shortener: Shortener,
): OperationTables {
  const clients = new Numbering();
  const texts = new Numbering();
  const more = new Numbering();
  const columns = { client: [], text: [], line: [], more: [] } as Record<string, number[]>;
  for (const index of order) {
    const { clientId, description } = operations[index]!;
    // Include the type, because clients 1 and "1" are different.
    columns['client']!.push(clients.of(String(clientId), typeof clientId));
    columns['text']!.push(texts.of(shortener.shorten(description)));
    columns['line']!.push(notes[index]?.line ?? 0);
    columns['more']!.push(more.of(shortener.shorten(notes[index]?.more ?? '')));
  }
  const stamps = {
    calls: order.map((index) => operations[index]!.call),
    returns: order.map((index) => operations[index]!.return),
  };
  const times = {
    calls: order.map((index) => notes[index]?.invokedUs ?? NaN),
    returns: order.map((index) =>
      operations[index]!.return === undefined ? undefined : (notes[index]?.completedUs ?? NaN),
    ),
  };
  const hasTimes = order.length > 0 && areWhole(times);
  const packed = packStamps(stamps);
  const packedTimes = hasTimes ? packStamps(times) : undefined;
  return {
    stamps: areWhole(stamps) ? 'whole' : 'real',
    hasTimes,
    tables: {
      calls: packed.calls,
      ends: packed.ends,
      ...(packedTimes === undefined
        ? {}
        : { callTimes: packedTimes.calls, endTimes: packedTimes.ends }),
      ...Object.fromEntries(
        Object.entries(columns).map(([name, column]) => [name, packNumbers(column)]),
      ),
      clientNames: packTexts(clients.texts),
      texts: packTexts(texts.texts),
      moreTexts: packTexts(more.texts),
    },
  };
}

/**
 * Encodes the partitions of a history and their linearizations. To save space, a linearization
 * omits the prefix that it shares with the previous linearization.
 */
function partTables(
  parts: readonly DescribedPart[],
  renumbered: (indices: readonly number[]) => number[],
  shortener: Shortener,
): { counts: Omit<HistoryAbout['counts'], 'operations'>; tables: Record<string, Uint8Array> } {
  const size = sum(parts, ({ operations }) => operations.length);
  const partOf = new Uint32Array(size);
  const [orderCounts, stateCounts]: [number[], number[]] = [[], []];
  const [lengths, shared, places, after]: number[][] = [[], [], [], []] as number[][];
  const [stuckCounts, stuck]: [number[], number[]] = [[], []];
  const states: string[] = [];
  for (const [number, part] of parts.entries()) {
    for (const operation of renumbered(part.operations)) partOf[operation] = number;
    orderCounts.push(part.partialLinearizations.length);
    stateCounts.push(part.states.length);
    for (const state of part.states) states.push(shortener.shorten(state));
    let before: readonly number[] = [];
    for (const { operations, states: stateIds, illegalNext } of part.partialLinearizations) {
      const common = commonLength(before, operations);
      lengths!.push(operations.length);
      shared!.push(common);
      for (const operation of renumbered(operations.slice(common))) places!.push(operation);
      // Add 1 to each state's index, so that 0 can mean that the state was omitted.
      for (const state of stateIds.slice(common)) after!.push(state + 1);
      stuckCounts.push(illegalNext.length);
      for (const operation of renumbered(illegalNext)) stuck.push(operation);
      before = operations;
    }
  }
  const columns = { orderCounts, stateCounts, lengths, shared, places, after, stuckCounts, stuck };
  return {
    counts: {
      parts: parts.length,
      orders: lengths!.length,
      places: places!.length,
      stuck: stuck.length,
    },
    tables: {
      partOf: packNumbers(partOf),
      verdicts: packNumbers(parts.map(({ verdict }) => PART_VERDICTS.indexOf(verdict))),
      keys: packTexts(parts.map(({ key }) => key ?? '')),
      states: packTexts(states),
      ...Object.fromEntries(
        Object.entries(columns).map(([name, column]) => [name, packNumbers(column!)]),
      ),
    },
  };
}

function commonLength(a: readonly number[], b: readonly number[]): number {
  let length = 0;
  while (length < a.length && length < b.length && a[length] === b[length]) length++;
  return length;
}

/** Assigns a number to each distinct string. */
class Numbering {
  readonly texts: string[] = [];
  private readonly numbers = new Map<string, number>();

  /** Returns the number of a string. Equal strings of different kinds get different numbers. */
  of(text: string, kind: string = ''): number {
    const name = `${kind}:${text}`;
    let number = this.numbers.get(name);
    if (number === undefined) {
      this.numbers.set(name, (number = this.texts.length));
      this.texts.push(text);
    }
    return number;
  }
}

/** Shortens long strings in the middle, because the end of a growing list matters most. */
class Shortener {
  private readonly max: number;
  private count = 0;

  constructor(max: number) {
    this.max = max;
  }

  shorten(text: string): string {
    if (text.length <= this.max) return text;
    this.count++;
    const half = Math.floor(this.max / 2);
    const left = text.length - 2 * half;
    return `${text.slice(0, half)} … (${left} characters) … ${text.slice(-half)}`;
  }

  remarks(): string[] {
    if (this.count === 0) return [];
    return [`On this page, text longer than ${this.max} characters is shortened in the middle.`];
  }
}
