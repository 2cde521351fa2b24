// Checks the linearizability of a string that supports get, put and append, without a search.

import type { Part } from '../../history/partition.ts';
import { NEVER, type Timeline } from '../../history/timeline.ts';
import { INITIAL_BLOCK, NONE } from '../blocks/blocks.ts';
import type { Evidence } from '../../model/decision.ts';
import { formatValue, type OperationText } from '../operation-phrases.ts';
import { type Reader, type Window, Windows } from './windows.ts';
import { SEVERAL, type Source, Sources } from './sources.ts';
import { BlockObject, type Problem } from '../blocks/block-object.ts';

/** The effect of an operation on a string that starts out empty. */
export type TextEffect =
  | { readonly kind: 'get' | 'put'; readonly value: string }
  /**
   * An append of the non-empty string `value`. `before` is the stored string that the append
   * extended, or undefined if the append did not report it.
   */
  | { readonly kind: 'append'; readonly value: string; readonly before: string | undefined }
  /** An operation with no observable effect. */
  | { readonly kind: 'nothing' };

/**
 * An epoch is the period from one put to the next, or before the first put. Within an epoch, the
 * string only grows.
 */
interface Epoch {
  readonly block: number;
  /**
   * The index of the put that replaced the string at the start of this epoch. {@link NONE} for the
   * epoch before the first put.
   */
  readonly put: number;
  readonly start: string;
  /**
   * The longest string that any operation observed between `put` and the next put. `reader` is the
   * index of an operation that observed that string.
   */
  longest: string;
  reader: number;
  /** The operations that observed the string after `put` and before the next put. */
  readonly readers: number[];
  /** The indices of the appends whose values make up the string `longest`, from left to right. */
  readonly appends: number[];
  /**
   * Maps a length n to the number of appends that built the first n characters of `longest`, or to
   * NONE if those characters end in the middle of a written value. For example, appending "ab" and
   * then "c" to "" gives [0, NONE, 1, 2].
   */
  appendsAt: Int32Array;
  /**
   * The index of an append which reported that it extended the string `longest`, or {@link NONE} if
   * no append did. No operation observed a longer string, so that append must be the last one
   * before the next put.
   */
  last: number;
}

/**
 * Checks a string that supports put and append. Splits each observed string into the writes that
 * produced it, and groups each put with the appends and reads that must directly follow it.
 */
export class AppendedText extends BlockObject<TextEffect> {
  private readonly puts: Sources;
  private readonly appended: Sources;
  /**
   * The earliest time at which any put returned. From that time on the initial empty string has
   * been overwritten, so every string that is read must start with the value of some put.
   */
  private readonly firstPut: number;
  /** For each put, what is known about the period (epoch) from that put to the next. */
  private readonly epochs = new Map<number, Epoch>();
  /** For each operation that observed a string, the period between two puts in which it did so. */
  private readonly epochOf: (Epoch | undefined)[];
  /**
   * For each block, the index of the put that starts it. A block is a put together with the appends
   * and reads that must directly follow it in a linearization.
   */
  private readonly putOf: number[] = [NONE];

  constructor(part: Part<unknown, unknown>, effects: readonly TextEffect[]) {
    super(part, effects);
    const { callAt, returnAt } = part.timeline;
    const sources = (kind: 'put' | 'append', until: ArrayLike<number>): Source[] =>
      effects.flatMap((effect, operation) => {
        if (effect.kind !== kind) return [];
        return [
          { operation, text: effect.value, from: callAt[operation]!, until: until[operation]! },
        ];
      });
    const puts = sources('put', returnAt);
    this.firstPut = puts.reduce((first, { until }) => Math.min(first, until), NEVER);
    this.puts = new Sources(sources('put', replacedAt(puts, part.timeline)));
    this.appended = new Sources(sources('append', returnAt));
    this.epochOf = effects.map(() => undefined);
  }

  describeState(block: number): string {
    const put = this.putOf[block] ?? NONE;
    if (put === NONE) return 'no put can have taken effect';
    const writer = this.wording.client(put);
    const putValue = this.wording.what(put);
    return `the string must have started with ${writer}'s ${putValue}`;
  }

  describeInvariant(): string {
    return 'a string only grows until the next put';
  }

  witness(block: number): number {
    return this.epochs.get(this.putOf[block] ?? NONE)?.reader ?? NONE;
  }

  isAppend(operation: number): boolean {
    return this.effects[operation]!.kind === 'append';
  }

  /**
   * For each string that an operation observed, finds the put that wrote the start of the string.
   */
  findStarts(): Problem | undefined {
    for (const [operation, effect] of this.effects.entries()) {
      const found = this.expectedValueOf(operation, effect);
      if (found === undefined) continue;
      const put = this.putUnder(found, operation);
      if (put === SEVERAL) return 'not applicable';
      if (put === undefined) {
        const clientSawString = this.wording.did(operation);
        const reason =
          this.puts.finder.longestAt(found, 0) === NONE
            ? `${clientSawString}, but no put or append wrote the start of that string`
            : `${clientSawString}, but the put that it starts with had not happened yet, ` +
              'or was overwritten';
        return this.explainImpossible('text that nobody wrote', operation, reason);
      }
      const epoch = this.epochs.get(put) ?? this.openEpoch(put);
      this.epochOf[operation] = epoch;
      epoch.readers.push(operation);
      if (found.length <= epoch.longest.length && epoch.reader !== NONE) continue;
      epoch.longest = found;
      epoch.reader = operation;
    }
    return undefined;
  }

  /** Splits the longest string that was observed after each put into the appends that built it. */
  takeApart(): Problem | undefined {
    for (const epoch of this.epochs.values()) {
      const { longest, start, appends, block } = epoch;
      epoch.appendsAt = new Int32Array(longest.length + 1).fill(NONE);
      epoch.appendsAt[start.length] = 0;
      const windows = new Windows(this.part.timeline, epoch.put, this.readersByLength(epoch));
      for (let length = start.length; length < longest.length;) {
        const window = windows.at(length);
        const append = this.appendAt(longest, length, window);
        if (append === SEVERAL) return 'not applicable';
        if (append === NONE) return this.explainMissingAppend(epoch, length, window);
        appends.push(append);
        windows.add(append);
        this.blocks.place(append, block, 2 * appends.length);
        length += this.valueAt(append).length;
        epoch.appendsAt[length] = appends.length;
      }
    }
    return undefined;
  }

  /**
   * Groups the operations that must be adjacent in a linearization. For example, a read of "ab"
   * joins the group of put("a") and append("b"). A write that no read observed forms a group of its
   * own. Returns evidence of a violation if a read contradicts the other operations in its group.
   */
  fillBlocks(): Problem | undefined {
    const { blocks, effects } = this;
    for (const [operation, effect] of effects.entries()) {
      const problem = this.placeReader(operation, effect);
      if (problem !== undefined) return problem;
    }
    for (const [operation, effect] of effects.entries()) {
      if (blocks.has(operation) || !this.returned(operation)) continue;
      if (effect.kind === 'nothing') blocks.release(operation);
      else {
        const block = blocks.open();
        if (effect.kind === 'put') this.putOf[block] = operation;
        blocks.place(operation, block, 0);
      }
    }
    return undefined;
  }

  /**
   * Returns the put whose value an observed string starts with. Returns NONE if the string was
   * built by appends alone, SEVERAL if several puts fit, and undefined if none does.
   */
  private putUnder(text: string, reader: number): number | undefined {
    const { finder } = this.puts;
    const canContinueAt = (length: number): boolean =>
      length === text.length || this.appended.finder.longestAt(text, length) !== NONE;
    let under = canContinueAt(0) ? NONE : undefined;
    const longest = finder.longestAt(text, 0);
    // If exactly one write matches the start of the string, accept it without looking at when it
    // ran, because `placeBlocks` checks the timing later. If several puts match, or both a put and
    // an append do, their timing is needed now to choose among them.
    const inDoubt = longest !== NONE && (under === NONE || finder.nextShorter(longest) !== NONE);
    const { callAt, returnAt } = this.part.timeline;
    const call = callAt[reader]!;
    if (inDoubt && this.firstPut < call) under = undefined;
    for (let put = longest; put !== NONE; put = finder.nextShorter(put)) {
      if (!canContinueAt(finder.texts[put]!.length)) continue;
      const single = inDoubt ? SEVERAL : this.puts.single(put);
      const found =
        single === SEVERAL ? this.puts.within(put, call, returnAt[reader]!, () => false) : single;
      if (found === NONE) continue;
      if (found === SEVERAL || under !== undefined) return SEVERAL;
      under = found;
    }
    return under;
  }

  private readersByLength({ readers }: Epoch): Reader[] {
    const found = readers.map((operation) => {
      const effect = this.effects[operation]!;
      const { length } = this.expectedValueOf(operation, effect)!;
      return { operation, length, appends: effect.kind === 'append' };
    });
    return found.sort((a, b) => a.length - b.length);
  }

  private openEpoch(put: number): Epoch {
    const block = put === NONE ? INITIAL_BLOCK : this.blocks.open();
    if (put !== NONE) this.blocks.place(put, block, 0);
    this.putOf[block] = put;
    const start = put === NONE ? '' : this.valueAt(put);
    const epoch: Epoch = {
      block,
      put,
      start,
      longest: start,
      reader: NONE,
      readers: [],
      appends: [],
      appendsAt: new Int32Array(0),
      last: NONE,
    };
    this.epochs.set(put, epoch);
    return epoch;
  }

  /**
   * Returns the index of the append whose value starts at offset `at` of `text`. Returns NONE if no
   * append fits, and SEVERAL if more than one does. Appends that have already been matched to
   * another piece of text are not considered.
   */
  private appendAt(text: string, at: number, window: Window): number {
    const { finder } = this.appended;
    const taken = (operation: number): boolean => this.blocks.has(operation);
    const { claimedBy, after, before } = window;
    if (claimedBy !== NONE && !taken(claimedBy) && text.startsWith(this.valueAt(claimedBy), at))
      return claimedBy;
    const first = finder.longestAt(text, at);
    if (first === NONE) return NONE;
    const single = finder.nextShorter(first) === NONE ? this.appended.single(first) : SEVERAL;
    if (single !== SEVERAL) return taken(single) ? NONE : single;
    const start = after === NONE ? NONE : this.part.timeline.callAt[after]!;
    const end = this.part.timeline.returnAt[before]!;
    let append = NONE;
    for (let number = first; number !== NONE; number = finder.nextShorter(number)) {
      const other = this.appended.within(number, start, end, taken);
      if (other === NONE) continue;
      if (append !== NONE || other === SEVERAL) return SEVERAL;
      append = other;
    }
    return append;
  }

  private placeReader(operation: number, effect: TextEffect): Evidence | undefined {
    const epoch = this.epochOf[operation];
    if (epoch === undefined) return undefined;
    const found = this.expectedValueOf(operation, effect)!;
    const { longest, appends, block } = epoch;
    // Comparing a slice with `===` is fast, because the engine compares the memory directly.
    if (found !== longest && longest.slice(0, found.length) !== found) {
      return this.explainDisagreement(epoch, operation, found);
    }
    const count = epoch.appendsAt[found.length]!;
    if (count === NONE) {
      const clientSawString = this.wording.did(operation);
      const reason = `${clientSawString}, which ends in the middle of a written value`;
      return this.explainImpossible('text cut in the middle', operation, reason);
    }
    if (effect.kind === 'get') {
      this.blocks.place(operation, block, 2 * count + 1);
      return undefined;
    }
    const next = appends[count] ?? epoch.last;
    if (next === operation) return undefined;
    if (next !== NONE) return this.explainDoubleAppend(epoch, next, operation);
    if (this.blocks.has(operation)) {
      const clientAppended = this.wording.did(operation);
      const reason = `${clientAppended}, but a read shows the appended value at another position`;
      return this.explainImpossible('append found elsewhere', operation, reason);
    }
    epoch.last = operation;
    this.blocks.place(operation, block, 2 * count + 2);
    return undefined;
  }

  private explainImpossible(kind: string, operation: number, reason: string): Evidence {
    return {
      kind,
      reason: this.wording.keyPrefix + reason,
      culprit: operation,
      operations: [operation],
    };
  }

  /** Explains why no append can have extended the string beyond its first `length` characters. */
  private explainMissingAppend(epoch: Epoch, length: number, window: Window): Evidence {
    const number = this.appended.finder.longestAt(epoch.longest, length);
    if (number === NONE) {
      const reader = this.shortestBeyond(epoch, length);
      const clientSawString = this.wording.did(reader);
      const reason =
        `${clientSawString}, but no append explains the text ` +
        `after the first ${length} characters`;
      return this.explainImpossible('text that nobody wrote', reader, reason);
    }
    const sources = this.appended.sourcesOf(number);
    // Look for an append that wrote this substring and has not been matched to any offset yet. If
    // such an append exists, its value fits at this offset, so the violation is that the append ran
    // too early or too late.
    const source = sources.find((each) => !this.blocks.has(each));
    if (source !== undefined) return this.explainWrongOrder(epoch, source, window);
    const appendCount = sources.length === 1 ? 'once' : `${sources.length} times`;
    const appendedValue = formatValue(this.appended.finder.texts[number]);
    const reader = this.shortestBeyond(epoch, length);
    const clientSawString = this.wording.did(reader);
    const reason =
      `${clientSawString}, which contains ${appendedValue} more than ${appendCount}, ` +
      `but it was appended only ${appendCount}`;
    const evidence = this.explainImpossible('append read twice', reader, reason);
    return { ...evidence, operations: [...new Set([...sources, reader])] };
  }

  /** Explains an append whose real-time order contradicts its position in the observed string. */
  private explainWrongOrder({ reader, longest }: Epoch, source: number, window: Window): Evidence {
    const { wording } = this;
    const { callAt, returnAt } = this.part.timeline;
    const late = callAt[source]! > returnAt[window.before]!;
    const [first, second] = late ? [window.before, source] : [source, window.after];
    const firstOperationHadFinished = `${wording.hadDone(first)} (${wording.returnedAt(first)})`;
    const secondOperationStarted = `${wording.did(second)} (${wording.calledAt(second)})`;
    const readingClient = wording.client(reader);
    return {
      kind: 'append read out of its time',
      reason:
        `${wording.keyPrefix}${firstOperationHadFinished} before ${secondOperationStarted}, ` +
        `but ${readingClient} read ${formatValue(longest)}, which implies the opposite order`,
      culprit: second,
      operations: [...new Set([first, second, reader])],
    };
  }

  /**
   * Returns the operation that observed the shortest string with more than `length` characters.
   * Only the given epoch (the period between two puts) is searched.
   */
  private shortestBeyond({ longest, reader, readers }: Epoch, length: number): number {
    let shortest = longest.length;
    let found = reader;
    for (const operation of readers) {
      const other = this.expectedValueOf(operation, this.effects[operation]!)!.length;
      if (other <= length || other >= shortest) continue;
      shortest = other;
      found = operation;
    }
    return found;
  }

  private explainDisagreement(
    { longest, reader, put }: Epoch,
    operation: number,
    found: string,
  ): Evidence {
    const { wording } = this;
    let same = 0;
    while (same < found.length && found.charCodeAt(same) === longest.charCodeAt(same)) same++;
    const whyStringsShouldAgree =
      put === NONE ? 'there was no put' : `both start with the same put (${wording.did(put)})`;
    const clientReadOneString = wording.did(reader);
    const clientReadAnotherString = wording.did(operation);
    return {
      kind: 'texts that disagree',
      reason:
        `${wording.keyPrefix}${clientReadOneString}, and ${clientReadAnotherString}: ` +
        `neither is a prefix of the other (they differ at character ${same + 1}), ` +
        `although ${whyStringsShouldAgree}`,
      culprit: operation,
      operations: [...(put === NONE ? [] : [put]), reader, operation],
    };
  }

  private explainDoubleAppend({ reader }: Epoch, next: number, operation: number): Evidence {
    const { wording } = this;
    const { value, before } = this.effects[next] as Extract<TextEffect, { kind: 'append' }>;
    const clientReadString = wording.did(reader);
    const otherClientAppended = wording.did(next);
    const otherAppendedValue = formatValue(value);
    const conflictingAppend =
      before === undefined
        ? `${clientReadString}, in which ${otherAppendedValue} comes next instead`
        : `${otherClientAppended}, so two appends extended the same string`;
    return {
      kind: 'two appends to one text',
      reason: `${wording.keyPrefix}${wording.did(operation)}, but ${conflictingAppend}`,
      culprit: operation,
      operations: [...new Set([next, reader, operation])],
    };
  }

  /** Returns the stored string that an operation's result shows, or undefined if it shows none. */
  private expectedValueOf(operation: number, effect: TextEffect): string | undefined {
    if (!this.returned(operation)) return undefined;
    if (effect.kind === 'get') return effect.value;
    return effect.kind === 'append' ? effect.before : undefined;
  }

  private valueAt(operation: number): string {
    return (this.effects[operation] as { readonly value: string }).value;
  }

  protected textOf(effect: TextEffect): OperationText {
    switch (effect.kind) {
      case 'get':
        return { did: 'read', done: 'read', what: formatValue(effect.value), changes: false };
      case 'put':
        return { did: 'put', done: 'put', what: formatValue(effect.value), changes: true };
      case 'append': {
        const to = effect.before === undefined ? '' : ` to ${formatValue(effect.before)}`;
        return {
          did: 'appended',
          done: 'appended',
          what: formatValue(effect.value) + to,
          changes: true,
        };
      }
      case 'nothing':
        return { did: 'read', done: 'read', what: 'an unknown value', changes: false };
    }
  }
}

/**
 * For each put P, returns the time by which P has certainly been overwritten. That is the earliest
 * return among the puts that were called after P returned.
 */
function replacedAt(puts: readonly Source[], { operationCount }: Timeline): Int32Array {
  const replaced = new Int32Array(operationCount);
  const byCall = puts.toSorted((a, b) => b.from - a.from);
  const byReturn = puts.toSorted((a, b) => b.until - a.until);
  let first = NEVER;
  let next = 0;
  for (const { operation, until } of byReturn) {
    for (; next < byCall.length && byCall[next]!.from > until; next++) {
      first = Math.min(first, byCall[next]!.until);
    }
    replaced[operation] = first;
  }
  return replaced;
}
