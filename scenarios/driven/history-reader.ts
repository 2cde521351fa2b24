/** Reads the growing history of a test. Each read processes only what has changed. */
import type { Operation } from '../../porcupine-ts/index.ts';
import { toOperation } from '../../porcupine-ts/history/recorded.ts';
import type { HistoryLine } from '../../framework/definitions/define/history.ts';
import type { Check } from '../../framework/definitions/define/check.ts';
import type { ScenarioTester } from '../../framework/harness/run/scenario-tester.ts';
import { pack } from '../../sim/index.ts';
import { FNV_START } from '../../sim/kernel/digest.ts';
import { avalanche } from '../../sim/random/bits.ts';
import { isNeighbour } from './neighbours.ts';
import { fold } from './state-hash.ts';

type AnyOperation = Operation<unknown, unknown>;

export class HistoryReader {
  private readonly t: ScenarioTester;
  private readonly check: Check | undefined;
  /** The FNV hash of the history's JSON before each line, and after the last one. */
  private readonly hashes: number[] = [fold(FNV_START, '[')];
  /** The JSON of each hashed line that was pending, by its index. */
  private readonly pendingTexts = new Map<number, string>();
  /** The copy of each line's operation, or undefined if the test does not see it. */
  private readonly copies: (AnyOperation | undefined)[] = [];
  /** The indices of the lines whose operations may still be read differently. */
  private open: number[] = [];
  private hasHiddenLines = false;

  /** @param check the lab's check of the history, which decides how an uncertain result is read */
  constructor(t: ScenarioTester, check: Check | undefined) {
    this.t = t;
    this.check = check;
  }

  /** Returns `hashString` of the history's JSON. Saved plans contain that number. */
  hash(): number {
    const { hashes, pendingTexts } = this;
    const { lines } = this.t.history;
    for (const [index, text] of pendingTexts) {
      if (index < hashes.length - 1 && JSON.stringify(lines[index]) !== text)
        hashes.length = index + 1;
    }
    for (let index = hashes.length - 1; index < lines.length; index++) {
      const text = JSON.stringify(lines[index]);
      hashes.push(fold(hashes[index]!, index === 0 ? text : `,${text}`));
      if (lines[index]!.status === 'pending') pendingTexts.set(index, text);
      else pendingTexts.delete(index);
    }
    return avalanche(fold(hashes.at(-1)!, ']'));
  }

  /** Returns a new list of frozen copies, so that a test cannot change what the check reads. */
  operations(): AnyOperation[] {
    const { copies } = this;
    const { plan, history, world } = this.t;
    const { lines } = history;
    while (copies.length < lines.length) this.open.push(copies.push(undefined) - 1);
    const indices = this.open.filter((index) => isShown(lines[index]!));
    for (const index of this.open) if (!isShown(lines[index]!)) this.drop(index);
    const open = indices.map((index) => lines[index]!);
    const { counters } = world.network;
    const run = { plan, history: open, counters, activity: new Map<string, number>() };
    for (const [i, one] of (this.check?.operations?.(run) ?? open.map(toOperation)).entries()) {
      const old = copies[indices[i]!];
      if (old === undefined || old.return !== one.return)
        copies[indices[i]!] = frozen(pack(one).value as AnyOperation);
    }
    this.open = indices.filter((index) => isUncertain(lines[index]!));
    return (this.hasHiddenLines ? copies.filter(Boolean) : copies.slice()) as AnyOperation[];
  }

  private drop(index: number): void {
    this.copies[index] = undefined;
    this.hasHiddenLines = true;
  }
}

function isShown({ status, client }: HistoryLine): boolean {
  return status !== 'failed' && !isNeighbour(client);
}

/** A put that has returned ErrMaybe becomes pending if the network delivers a request late. */
function isUncertain({ status, output }: HistoryLine): boolean {
  const code = (output as { err?: unknown } | undefined)?.err ?? output;
  return status === 'pending' || code === 'ErrMaybe';
}

function frozen<T>(value: T): T {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return value;
  for (const field of Object.values(value)) frozen(field);
  return Object.freeze(value);
}
