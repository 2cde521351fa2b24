/**
 * Turns the lines of recorder/recorder.go into steps with their dependencies. The lines are:
 * - `F frame site caller outer receiver`: a new frame, to which the following lines belong.
 * - `S frame`: the following lines belong to this frame.
 * - `B site`: a statement or condition begins.
 * - `V expression text kind size`: a value.
 * - `E site result`: the operation of a site is complete.
 * - `X 0 panic`: the function exits, with or without a panic.
 * - `G 0`: lines have been left out.
 * - `R 0 text`: code without hooks has taken this value from a channel, and outputs it next.
 * - `O number frame`: an output, while the goroutine is in this frame, or in none if that is 0.
 */
import type { Read, ValueKind, Write } from '../../../framework/definitions/recording/recording.ts';
import type { StepLog } from '../../../framework/definitions/recording/step-log.ts';
import { Cell, UNKNOWN } from './cell.ts';
import type { Operation, RecordedCode } from './code-tables.ts';
import { Frame, type Call, type Output, type ProcessMemory } from './frame.ts';

/** The destination of the steps of all processes of a run. */
export class StepOutput {
  readonly log: Pick<StepLog, 'add'>;
  readonly firstSite: number;
  readonly encodings: ProcessMemory['encodings'] = new Map();
  nextId: number;

  /**
   * @param firstSite the index of the program's first site in the recording
   * @param firstId the ID of the first step. It must be positive
   */
  constructor(log: Pick<StepLog, 'add'>, firstSite: number = 0, firstId: number = 1) {
    this.log = log;
    this.firstSite = firstSite;
    this.nextId = firstId;
  }
}

const LETTERS = 'FSBVEXGRO';

/** The senders of at most this many values on channels are remembered. */
const SENDS_MAX = 1000;

const ZERO = '0'.charCodeAt(0);

/** Returns the first site that some lines name, or undefined if they name none. */
export function firstSiteIn(lines: string): number | undefined {
  const site = /^[BE](\d+)/m.exec(lines)?.[1];
  return site === undefined ? undefined : Number(site);
}

/** Returns true if some lines start with a value from a channel, in the middle of a statement. */
export function startsWithReceive(lines: string, { expressions }: RecordedCode): boolean {
  return expressions[Number(/^(?:S\d+\n)?V(\d+)/.exec(lines)?.[1])]?.kind === 'receive';
}

/** Reads the lines of one process. */
export class StepReader {
  private readonly code: RecordedCode;
  private readonly output: StepOutput;
  private readonly memory: ProcessMemory;
  private readonly frames = new Map<number, Frame>();
  private frame: Frame | undefined;
  /** The address of the receiver of the frame that was announced last. */
  private receiver = 0;
  /** The lines that are being read, and the offset of the line after the current one. */
  private text = '';
  private next = 0;
  private readonly outputs = new Map<number, Output>();
  /** The step that has last sent each value on a channel, by the value's text. */
  private readonly sends = new Map<string | undefined, number>();
  /** The step that has produced the value which code without hooks has just got. */
  private handedOver: number | undefined = undefined;

  constructor(code: RecordedCode, output: StepOutput) {
    this.code = code;
    this.output = output;
    this.memory = {
      code,
      globals: new Cell(UNKNOWN),
      objects: new Map(),
      encodings: output.encodings,
      completeFrom: UNKNOWN,
    };
  }

  /** Reads some lines. Any other output, such as the message of a panic, ends them. */
  read(text: string): void {
    this.text = text;
    for (let start = 0; ; start = this.next) {
      this.next = text.indexOf('\n', start) + 1;
      let [number, end] = [0, start + 1];
      for (let digit; (digit = text.charCodeAt(end) - ZERO) >= 0 && digit <= 9; end++)
        number = 10 * number + digit;
      if (this.next === 0 || end === start + 1 || !LETTERS.includes(text[start]!)) return;
      const rest = end + 1 === this.next ? undefined : text.slice(end + 1, this.next - 1);
      this.readLine(text[start]!, number, rest);
    }
  }

  /** The ID of the last step that was read, if it has started to wait. */
  get waitStep(): number | undefined {
    return this.frame?.waitStep;
  }

  /** Returns the steps that produced the outputs since the last call, by the outputs' numbers. */
  takeOutputs(): ReadonlyMap<number, Readonly<Output>> {
    const outputs = new Map(this.outputs);
    this.outputs.clear();
    this.handedOver = undefined;
    return outputs;
  }

  /** @param rest the fields after the number, separated by tabs */
  private readLine(letter: string, number: number, rest: string | undefined): void {
    const { frame, handedOver } = this;
    this.handedOver = undefined;
    if (letter === 'R') this.handedOver = this.sends.get(rest);
    else if (letter === 'O') this.addOutput(number, Number(rest), handedOver);
    else if (letter === 'F') this.announce(number, rest!.split('\t').map(Number));
    else if (letter === 'S') this.frame = this.frames.get(number);
    else if (letter === 'G') {
      this.memory.completeFrom = this.output.nextId;
      for (const one of this.frames.values()) one.begin(undefined);
    } else if (frame === undefined) return;
    else if (letter === 'V') {
      const [text, kind, size] = rest!.split('\t') as [string, ValueKind | '', string?];
      frame.report(number, text, kind || undefined, size === undefined ? size : Number(size));
    } else if (letter === 'E') this.end(frame, number, rest);
    else if (letter === 'X') this.exit(frame, rest === 'panic');
    else {
      if (frame.pending !== undefined) this.end(frame, frame.pending);
      frame.begin(number);
    }
  }

  private addOutput(number: number, frameId: number, handedOver: number | undefined): void {
    const frame = this.frames.get(frameId);
    const output = { step: frameId === 0 ? handedOver : frame?.waitStep };
    this.outputs.set(number, output);
    if (output.step === undefined && frame?.pending !== undefined) frame.outputs.push(output);
  }

  private announce(id: number, [site = 0, caller = 0, outer = 0, receiver = 0]: number[]): void {
    const frame = new Frame(this.memory, id, site, this.frames.get(outer));
    this.frames.set(id, (this.frame = frame));
    frame.caller = this.frames.get(caller);
    this.receiver = receiver;
    if (this.isGoStatement(frame)) {
      // The goroutine uses the variables of this iteration, even if a loop declares them again.
      for (const [name, cell] of frame.outer?.variables ?? []) frame.variables.set(name, cell);
      frame.entry = frame.outer?.entry;
    } else this.bindReceiver(frame, new Cell(UNKNOWN, this.memory.objects.get(receiver)));
  }

  private isGoStatement({ site }: Frame): boolean {
    return this.code.sites[site]!.kind === 'call';
  }

  private bindReceiver(frame: Frame, cell: Cell): void {
    const { receiver } = this.code.operations[frame.site]!;
    if (receiver !== undefined) frame.variables.set(this.code.expressions[receiver]!.text, cell);
  }

  /** Records the step of a site, and applies its effects to the model of memory. */
  private end(frame: Frame, site: number, result?: string): void {
    const [{ kind }, operation] = [this.code.sites[site]!, this.code.operations[site]!];
    if (frame.pending === site) frame.pending = undefined;
    if (kind === 'function') return this.enter(frame, operation);
    if (kind === 'call') {
      if (!frame.results.has(site)) frame.spawned = this.call(frame, site);
      return;
    }
    this.addFields(frame, operation);
    this.addImpliedReads(frame, operation);
    const { values = [], channel, lock } = operation;
    const id = this.output.nextId;
    const cells = kind === 'condition' ? [] : this.valuesOf(frame, operation);
    const reads = frame.takeReads(operation);
    const writes = this.assign(frame, operation, cells);
    const results = kind === 'return' ? values.map((value) => frame.shown(value) ?? '?') : [];
    let texts = [writes[0]?.old, tupleOf(writes.map(({ value }) => value))];
    if (kind === 'condition') texts = [result, ...values.map((value) => frame.shown(value) ?? '?')];
    else if (kind === 'assignment') texts = [writes[0]?.old ?? '?', writes[0]?.value ?? '?'];
    else if (kind === 'return') texts = [this.passResult(frame, results, cells)];
    else if (kind === 'resume') frame.results.set(site, new Cell(id));
    if (channel !== undefined) {
      frame.cellOf(channel).send(cells[0]!);
      if (this.sends.size >= SENDS_MAX) this.sends.clear();
      this.sends.set(cells[0]!.text, id);
    }
    if (lock !== undefined && kind === 'resume') frame.cellOf(lock).part('holder').assign(id);
    // A goroutine that resumes at once has found the lock free.
    else if (lock !== undefined && !this.text.startsWith(`E${site + 1}\n`, this.next)) {
      const from = frame.cellOf(lock).part('holder').step || undefined;
      reads.push({ name: operation.name!, value: 'locked', from });
    }
    this.add(frame, site, texts, reads, writes, results);
  }

  /** Returns copies of an operation's values, as written by the next step. */
  private valuesOf(frame: Frame, { values = [] }: Operation): Cell[] {
    const { nextId } = this.output;
    return values.map((value) => {
      const cell = frame.cellOf(value, nextId).copy(nextId);
      cell.text = frame.textOf(value);
      return cell;
    });
  }

  /** Records a step for each field of the struct literals in an operation, innermost first. */
  private addFields(frame: Frame, { values = [] }: Pick<Operation, 'values'>): void {
    for (const value of values) {
      if (value === 0) continue;
      const { kind, of, operands = [], sites = [] } = this.code.expressions[value]!;
      if (kind !== 'struct' && (of !== 0 || operands.length > 0))
        this.addFields(frame, { values: [of, ...operands] });
      for (const site of kind === 'struct' ? sites : []) {
        const field = this.code.operations[site]!;
        this.addFields(frame, field);
        frame.results.set(site, this.valuesOf(frame, field)[0]!);
        const text = frame.shown(field.values![0]!) ?? '?';
        const write = { name: field.name!, value: text, kind: frame.kindOf(field.values![0]!) };
        this.add(frame, site, [text], frame.takeReads(field, true), [write]);
      }
    }
  }

  /**
   * Adds the reads that the program cannot report, such as `m[key]` in `value, ok := m[key]`.
   * Their values are those of the targets.
   */
  private addImpliedReads(frame: Frame, { values = [], targets = [] }: Operation): void {
    values.forEach((value, i) => {
      const { kind, label } = this.code.expressions[value]!;
      if (label === undefined || frame.textOf(value) !== undefined) return;
      const after = targets[i]?.after ?? 0;
      const assigned = kind === 'call' || kind === 'decoded' ? undefined : frame.textOf(after);
      const isDiscarded = kind === 'element' && targets.length === 2 && values.length === 1;
      const found = isDiscarded ? `(_, ${frame.textOf(targets[1]!.after) ?? '_'})` : undefined;
      const text = assigned ?? found ?? frame.cellOf(value).text;
      if (text !== undefined) frame.report(value, text, frame.kindOf(after));
    });
  }

  /** Assigns values to an operation's targets. One value for several targets is a tuple. */
  private assign(frame: Frame, operation: Operation, cells: readonly Cell[]): Write[] {
    const { targets = [], values = [] } = operation;
    const { expressions } = this.code;
    const id = this.output.nextId;
    const isTuple = targets.length > values.length && expressions[values[0] ?? 0]!.kind === 'call';
    const places = targets.map(({ place, isDeclared }) => {
      if (isDeclared === true) frame.variables.set(expressions[place]!.text, new Cell(id));
      frame.markChanged(place, id);
      return frame.cellOf(place);
    });
    const writes: Write[] = [];
    targets.forEach(({ name, place, before, after }, i) => {
      const cell = places[i]!.assign(id, isTuple ? cells[0]!.part(String(i)) : cells[i]);
      cell.text = frame.textOf(after) ?? cell.text;
      const value = frame.shown(after, cell.text) ?? '?';
      const alias = expressions[place]!.kind === 'referent' ? cell.location : undefined;
      const isLocal = expressions[place]!.kind === 'variable';
      if (name !== '')
        writes.push({
          ...(alias ?? frame.locationOf(name, place)),
          value,
          kind: frame.kindOf(after),
          old: isLocal ? undefined : frame.shown(before),
        });
    });
    return writes;
  }

  private call(frame: Frame, site: number): Call {
    const operation = this.code.operations[site]!;
    this.addFields(frame, operation);
    const values = this.valuesOf(frame, operation);
    const receiver = frame.cellOf(operation.receiver!, this.output.nextId);
    const isAddressed = this.code.expressions[operation.receiver!]!.kind === 'address';
    const texts = operation.values?.map((value) => frame.shown(value) ?? '?') ?? [];
    const step = this.add(frame, site, texts, frame.takeReads(operation), []);
    // An encoded value shares no memory with the original.
    if (operation.channel !== undefined) {
      receiver.send(Object.assign(new Cell(step), { text: values[0]!.text ?? '?' }));
    }
    frame.results.set(site, new Cell(step));
    return { step, receiver, isAddressed, values };
  }

  /** Returns the call that has started a frame, or undefined if unrecorded code has made it. */
  private callOf(frame: Frame, name: string | undefined): Call | undefined {
    const { caller } = frame;
    const { operations, expressions } = this.code;
    if (caller === undefined) return undefined;
    if (caller.pending === undefined) {
      if (!this.isGoStatement(caller)) return undefined;
      this.frames.delete(caller.id);
      return (operations[caller.site]!.name ?? name) === name ? caller.spawned : undefined;
    }
    const { first, end } = operations[caller.pending]!;
    for (let i = first; i < end; i++) {
      const site = expressions[i]!.kind === 'call' ? expressions[i]!.sites![0]! : undefined;
      if (site === undefined || caller.results.has(site)) continue;
      if ((operations[site]!.name ?? name) === name)
        return this.call(caller, (frame.callSite = site));
    }
    return undefined;
  }

  private enter(frame: Frame, operation: Operation): void {
    const { name, targets = [], isVariadic } = operation;
    const { objects } = this.memory;
    const call = this.callOf(frame, name);
    const given = call?.receiver ?? new Cell(UNKNOWN);
    if (this.receiver === 0 || call?.isAddressed === true) this.bindReceiver(frame, given.copy());
    else if (!objects.has(this.receiver)) {
      objects.set(this.receiver, given.referent);
      this.bindReceiver(frame, given.copy());
    }
    const values = call?.values.slice(0, targets.length - Number(isVariadic === true)) ?? [];
    const writes = this.assign(frame, operation, values);
    const texts = writes.map(({ value }) => value);
    // The parent of the entry is the caller's step, and the entry is the parent of all later steps.
    frame.entry = call?.step ?? frame.caller?.lastStep;
    frame.entry = this.add(frame, frame.site, texts, [], writes);
  }

  /** Gives the caller the result of a return statement, and returns the result's text. */
  private passResult(frame: Frame, results: readonly string[], cells: Cell[]): string | undefined {
    const result = cells.length === 1 ? cells[0]! : new Cell(this.output.nextId);
    const text = tupleOf(results);
    if (cells.length > 1) {
      cells.forEach((cell, i) => result.setPart(String(i), cell));
      result.text = text;
    }
    if (frame.callSite !== undefined) frame.caller!.results.set(frame.callSite, result);
    return text;
  }

  private exit(frame: Frame, isPanic: boolean): void {
    const { pending, caller, site } = frame;
    if (this.isGoStatement(frame)) return;
    if (pending !== undefined && !isPanic) this.end(frame, pending);
    else if (pending !== undefined) {
      this.add(frame, pending, [], frame.takeReads(this.code.operations[pending]!), []);
    }
    // The statement that has panicked stays the last step.
    if (isPanic) caller?.begin(undefined);
    else if (caller === undefined) this.handedOver = frame.resultStep;
    frame.begin(undefined);
    frame.caller = undefined;
    if (this.code.operations[site]!.hasClosure !== true) this.frames.delete(frame.id);
  }

  /** Returns true if a field of the last parameter is written, which is how a handler replies. */
  private setsReply({ site }: Frame, writes: readonly Write[]): boolean {
    const reply = this.code.operations[site]!.targets?.at(-1)?.name;
    return reply !== undefined && writes.some(({ name }) => name.startsWith(`${reply}.`));
  }

  private add(
    frame: Frame,
    site: number,
    texts: readonly (string | undefined)[],
    reads: readonly Read[],
    writes: readonly Write[],
    results: readonly string[] = [],
  ): number {
    const { output } = this;
    const id = (frame.lastStep = output.nextId++);
    const values = texts.filter((text) => text !== undefined);
    const { kind } = this.code.sites[site]!;
    frame.waitStep = kind === 'wait' ? id : undefined;
    if (kind === 'return' ? values.length > 0 : this.setsReply(frame, writes))
      frame.resultStep = id;
    for (const one of frame.outputs.splice(0)) one.step = id;
    output.log.add([output.firstSite + site, ...values], {
      id,
      parent: frame.entry,
      reads,
      writes,
      ...(results.length > 1 && { results }),
    });
    return id;
  }
}

/** Formats several values as in `(1, true)`. */
function tupleOf(texts: readonly string[]): string | undefined {
  return texts.length > 1 ? `(${texts.join(', ')})` : texts[0];
}
