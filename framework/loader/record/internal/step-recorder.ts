/** The state that all instrumented JavaScript of one replay shares; see instrument.ts. */
import { isA, LaterReply } from '../../../../sim/index.ts';
import {
  isKnownToBePending,
  isPlainPromise,
  types,
  UNREADABLE,
} from '../../../common/introspection.ts';
import type { RunResult } from '../../../definitions/judge/result.ts';
import { captureValue } from '../../../common/value-text.ts';
import type {
  Location,
  Read,
  CodeSite,
  Write,
  RecordedValue,
  ValueKind,
} from '../../../definitions/recording/recording.ts';
import type { CallLog } from './call-log.ts';
import type { StepLog } from '../../../definitions/recording/step-log.ts';
import { entryName } from './collections.ts';
import type { Call, Named, Operand, Target } from './operands.ts';
import type { StateRecorder } from './state-recorder.ts';
import { StepOrigins } from './step-origins.ts';
import { isObject, Writers } from './writers.ts';

/** A step keeps this many of its values, reads and writes. */
const VALUES_MAX = 12;

/** Outside the log's window, each outcome of a site is still recorded this many times. */
const FIRST_RUNS = 20;

/** The number of steps that are recorded before a wanted step, to show what led to it. */
const STEPS_BEFORE_WANTED = 5000;

/** Only this many of the latest returned promises are checked at the end. */
const RESULTS_MAX = 500;

/** Matches the last field of an expression in the user's code. */
const LAST_FIELD = /\.([\w$#]+)$/;

const NO_WRITES: readonly Write[] = [];

export class StepRecorder<Frame> {
  readonly writers: Writers = new Writers();
  readonly origins: StepOrigins = new StepOrigins();
  /** Undefined unless the replay records the nodes' state. */
  state: StateRecorder | undefined = undefined;
  /** If set, only the steps of some calls are recorded, and go here instead of to the log. */
  calls: CallLog | undefined = undefined;
  /** The calls of async functions, by the promises that they returned. */
  readonly promises: WeakMap<object, Frame> = new WeakMap();
  /** The sites of the waits that have turned out to be for a lock or a condition variable. */
  readonly waits: Map<number, Pick<CodeSite, 'awaits' | 'lock'>> = new Map();
  /** The innermost call that is in progress. */
  call: Call<Frame> | undefined = undefined;
  /** The frame that is accessing a property, which may have a getter. */
  accessor: Frame | undefined = undefined;
  /** The result of the run that is being repeated, if it is known. */
  original: RunResult | undefined = undefined;
  readonly log: StepLog;
  private readonly results: (readonly [step: number, promise: object])[] = [];
  /** For each reply that is still due, its first return, and the first one to unrecorded code. */
  private readonly laterReplies = new Map<LaterReply, number[]>();
  /** The ID of the latest step in the log. */
  lastAdded: number | undefined = undefined;
  private readonly runs: number[] = [];
  private readonly wanted: number[];
  /** The locations of the expressions that have no key, by their code. */
  private readonly locations = new Map<string, Location>();

  /** @param wanted the IDs of steps to record even if they are outside the log's window */
  constructor(log: StepLog, wanted: readonly number[] = []) {
    this.log = log;
    this.wanted = wanted.toSorted((a, b) => b - a);
  }

  /** Returns the ID of a new step. IDs are the same in every replay, whichever steps are kept. */
  nextId(site: number, isTrue: boolean = false): number {
    const { log, wanted, runs } = this;
    const id = this.origins.add(site, log.event);
    if (log.isPaused) return id;
    if (this.calls !== undefined) {
      log.isOpen = this.calls.visit(site);
      return id;
    }
    const outcome = 2 * site + Number(isTrue);
    while (runs.length <= outcome) runs.push(0);
    if (runs[outcome]!++ < FIRST_RUNS && !log.isBrief) log.isOpen = true;
    if (wanted.length > 0 && id >= wanted.at(-1)! - STEPS_BEFORE_WANTED) {
      log.keepEvent();
      if (id >= wanted.at(-1)!) wanted.pop();
    }
    return id;
  }

  /** Adds a step to the log, which must be open. */
  add(
    site: number,
    id: number,
    parent: number | undefined,
    values: readonly string[],
    operands: readonly Operand[],
    writes: readonly Write[] = NO_WRITES,
  ): void {
    const reads: Read[] = [];
    for (const operand of operands) {
      if (typeof operand.value === 'function' || reads.length === VALUES_MAX) continue;
      const { name, field, keys } = this.locationOf(operand);
      const { value, kind } = describeValue(operand.value);
      const from = this.writers.lastChangeOf(operand.value) ?? operand.from;
      reads.push({ name, field, keys, value, kind, from });
    }
    this.lastAdded = id;
    (this.calls ?? this.log).add([site, ...values], { id, parent, reads, writes });
  }

  /** Notes that a step has assigned or deleted a property. */
  noteWrite({ object, key, old, isPrivate }: Target, value: unknown, step: number): void {
    this.writers.write(object, key, value, step);
    if (!isPrivate) this.state?.compare(object, step, [key]);
    else if (old !== UNREADABLE) this.state?.setField(object, key, value, step);
  }

  /** Remembers a later reply, or a promise for unrecorded code, whose wait is not recorded. */
  noteResult(step: number, value: object): void {
    if (isA(value, LaterReply)) {
      const steps = this.laterReplies.get(value);
      if (steps === undefined) {
        this.laterReplies.set(value, [step]);
        value.whenAnswered(() => this.laterReplies.delete(value));
      } else if (steps.length === 1 && this.call === undefined) steps.push(step);
    }
    if (this.call !== undefined || !isPlainPromise(value) || this.promises.has(value)) return;
    if (this.results.push([step, value]) > RESULTS_MAX) this.results.shift();
  }

  /** Returns the steps whose result is pending. A `then` would have hidden a rejection. */
  unsettled(): number[] {
    const pending = this.results.filter(([, promise]) => isKnownToBePending(promise));
    return [...pending.map(([step]) => step), ...[...this.laterReplies.values()].flat()];
  }

  /** Formats the arguments of a call. */
  texts(values: readonly unknown[]): string[] {
    const texts = values.slice(0, VALUES_MAX).map((value) => captureValue(value).text);
    return values.length > VALUES_MAX ? [...texts, '…'] : texts;
  }

  /** Describes a write whose previous value is not known. */
  write(target: Named, after: unknown): Write {
    const { value, kind } = describeValue(after);
    // A spread would give writes many shapes, which slows down the recording and its analysis.
    const { name, field, keys } = this.locationOf(target);
    return { name, field, keys, value, kind };
  }

  /** Describes a write. Texts are short, so two different values can have the same one. */
  change(target: Named, before: unknown, after: unknown): Write {
    const old = captureValue(before).text;
    const { value, kind, isWhole } = describeValue(after);
    const isReplaced = (!isWhole && value === old && !Object.is(before, after)) || undefined;
    const { name, field, keys } = this.locationOf(target);
    return { name, field, keys, value, kind, old, isReplaced };
  }

  /** An element is named with the value of its key, so that one location always has one name. */
  locationOf({ name, entry }: Named): Location {
    const own = typeof name === 'string' ? this.locationOfCode(name) : name;
    if (entry === undefined) return own;
    const key = isObject(entry.key) ? '…' : captureValue(entry.key).text;
    const { field = own.name, keys = [] } = own;
    return { name: entryName(own.name, entry.object, key), field, keys: [...keys, key] };
  }

  private locationOfCode(name: string): Location {
    let location = this.locations.get(name);
    if (location === undefined) {
      location = { name, field: LAST_FIELD.exec(name)?.[1] };
      this.locations.set(name, location);
    }
    return location;
  }
}

/** Returns a value's text and kind. `isWhole` is false if the text leaves out a part. */
function describeValue(value: unknown): RecordedValue & { readonly isWhole: boolean } {
  const { text, isWhole, hasMethod } = captureValue(value);
  return { value: text, kind: hasMethod ? 'opaque' : kindOf(value), isWhole };
}

function kindOf(value: unknown): ValueKind | undefined {
  if (typeof value === 'string') return /^[[{]/.test(value) ? 'encoded' : undefined;
  if (typeof value !== 'object' || value === null || Error.isError(value)) return undefined;
  if (types.isProxy(value)) return 'opaque';
  if (Array.isArray(value)) return 'list';
  return isPlain(value) || types.isMap(value) || types.isSet(value) ? 'object' : 'opaque';
}

function isPlain(object: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(object);
  return prototype === Object.prototype || prototype === null;
}
