/** One call of a Go function, and the evaluation of its expressions on the model of memory. */
import type {
  Location,
  Read,
  ValueKind,
} from '../../../framework/definitions/recording/recording.ts';
import { Cell, UNKNOWN } from './cell.ts';
import type { Expression, ExpressionId, Operation, RecordedCode } from './code-tables.ts';

/** The state that all frames of one process share. */
export interface ProcessMemory {
  readonly code: RecordedCode;
  readonly globals: Cell;
  /** The objects by their address, for the methods that unrecorded code calls. */
  readonly objects: Map<number, Cell>;
  /** The values that any process has encoded, by the text of the resulting bytes. */
  readonly encodings: Map<string | undefined, readonly Cell[]>;
  /** The first step after the last gap in the recording. */
  completeFrom: number;
}

/** A value that the program has reported. */
interface Reported {
  readonly text: string;
  readonly kind: ValueKind | undefined;
  /** The length of a slice, or the address in a pointer. */
  readonly size: number | undefined;
}

/** A call of which the callee has not started yet. */
export interface Call {
  readonly step: number;
  readonly receiver: Cell;
  /** True if the receiver is the address of a variable or field, which the compiler has taken. */
  readonly isAddressed: boolean;
  readonly values: readonly Cell[];
}

/** A message, write or result that the program has passed to the simulator. */
export interface Output {
  /** The ID of the step that produced it, if that is known. */
  step: number | undefined;
}

/** Matches the values that change only through an assignment to their own cell. */
const SCALAR = /^(-?\d+|true|false|".*)$/;

export class Frame {
  /** The ID of the frame's `function` step, and of its latest step. */
  entry: number | undefined = undefined;
  lastStep: number | undefined = undefined;
  /** The ID of the latest step that has returned a value, or set a field of the last parameter. */
  resultStep: number | undefined = undefined;
  /** The ID of the latest step, if it has started to wait. */
  waitStep: number | undefined = undefined;
  /** The outputs of the pending statement, whose step does not exist yet. */
  readonly outputs: Output[] = [];
  /** The site that has begun and not yet ended. */
  pending: number | undefined = undefined;
  /** The frame that has called the function, and the site of that call. */
  caller: Frame | undefined = undefined;
  callSite: number | undefined = undefined;
  /** The call that the frame of a go statement has made. */
  spawned: Call | undefined = undefined;
  /** The results of the calls and the fields of the literals in the pending statement, by site. */
  readonly results: Map<number, Cell> = new Map();
  readonly variables: Map<string, Cell> = new Map();
  readonly id: number;
  readonly site: number;
  readonly outer: Frame | undefined;
  private readonly memory: ProcessMemory;
  private readonly reported = new Map<ExpressionId, Reported>();
  private readonly received = new Map<ExpressionId, Cell>();
  private reads: [ExpressionId, Read][] = [];

  /** @param outer the frame whose variables a closure or a go statement can use */
  constructor(memory: ProcessMemory, id: number, site: number, outer: Frame | undefined) {
    this.memory = memory;
    this.id = id;
    this.site = site;
    this.outer = outer;
  }

  /** Forgets the values of the previous statement. */
  begin(site: number | undefined): void {
    this.pending = site;
    for (const map of [this.results, this.reported, this.received]) if (map.size > 0) map.clear();
    this.reads = [];
    this.outputs.length = 0;
  }

  /** Stores the value of an expression. For a read, looks up the writer before it can change. */
  report(id: ExpressionId, text: string, kind: ValueKind | undefined, size?: number): void {
    this.reported.set(id, { text, kind, size });
    const { label } = this.expression(id);
    if (label === undefined) return;
    const from = this.writerOf(id, text) || undefined;
    this.reads.push([id, { ...this.locationOf(label, id), value: this.shown(id)!, kind, from }]);
  }

  /** Puts the values of the keys into the code of a place: `next[peer]` becomes `next[2]`. */
  locationOf(code: string, place: ExpressionId): Location {
    if (place === 0) return { name: code };
    const { kind, text, of, key } = this.expression(place);
    const at = kind === 'element' ? code.lastIndexOf(`[${text}]`) : -1;
    const outer = this.locationOf(at === -1 ? code : code.slice(0, at), of);
    if (at === -1) return kind === 'field' ? { ...outer, field: text } : outer;
    const { name, field = name, keys = [] } = outer;
    const shown = this.shown(key) ?? text;
    const rest = code.slice(at + text.length + 1);
    return { name: `${name}[${shown}${rest}`, field, keys: [...keys, shown] };
  }

  kindOf(id: ExpressionId): ValueKind | undefined {
    return this.reported.get(id)?.kind;
  }

  /** Returns an expression's value, or undefined if the program has not reported it. */
  textOf(id: ExpressionId): string | undefined {
    const { kind, text } = this.expression(id);
    return kind === 'constant' ? text : this.reported.get(id)?.text;
  }

  /** Returns an expression's value as a report shows it, with the name of a constant. */
  shown(id: ExpressionId, text: string | undefined = this.textOf(id)): string | undefined {
    return text === undefined ? undefined : (this.expression(id).constants?.[text] ?? text);
  }

  /** Returns the reads within an operation. Unless `isKept`, no later step gets them. */
  takeReads({ first, end }: Operation, isKept: boolean = false): Read[] {
    const isOwn = ([id]: [ExpressionId, Read]): boolean => first <= id && id < end;
    const own = this.reads.filter(isOwn);
    if (!isKept && own.length > 0) this.reads = this.reads.filter((read) => !isOwn(read));
    return own.map(([, read]) => read);
  }

  /**
   * Returns the cell that an expression denotes, or a new cell for a computed value.
   * @param step the step that computes the value. UNKNOWN if the cell is only inspected
   */
  cellOf(id: ExpressionId, step: number = UNKNOWN): Cell {
    const { kind, text, of, key, sites } = this.expression(id);
    switch (kind) {
      case 'variable':
        return this.variable(text);
      case 'global':
        return this.memory.globals.part(text);
      case 'field':
        return this.cellOf(of, step).part(text);
      case 'element': {
        const name = this.textOf(key);
        return name === undefined ? new Cell(UNKNOWN) : this.cellOf(of, step).part(name);
      }
      case 'referent':
        return this.cellOf(of, step).referent;
      case 'same':
        return this.cellOf(of, step);
      case 'length':
        return new Cell(this.cellOf(of, step).lastChange);
      case 'slice': {
        const start = key === 0 ? 0 : Number(this.textOf(key));
        return this.cellOf(of, step).slice(start, this.reported.get(id)?.size);
      }
      case 'receive':
      case 'decoded':
        if (!this.received.has(id)) this.received.set(id, this.cellOf(of).receive(this.textOf(id)));
        return this.received.get(id)!;
      case 'encoding': {
        const { queue = [] } = this.cellOf(of).referent;
        if (this.reported.has(id)) this.memory.encodings.set(this.textOf(id), [...queue]);
        return new Cell(queue.at(-1)?.step ?? step);
      }
      case 'decoding': {
        const buffer = new Cell(step);
        for (const value of this.memory.encodings.get(this.textOf(of)) ?? []) buffer.send(value);
        return buffer;
      }
      case 'call':
      case 'rpc':
        return this.results.get(sites![0]!) ?? new Cell(step);
      default:
        return this.construct(id, step);
    }
  }

  /** Notes a write in the structs and collections that contain a place. */
  markChanged(place: ExpressionId, step: number): void {
    const { kind, of } = this.expression(place);
    if (kind !== 'field' && kind !== 'element' && kind !== 'referent') return;
    if (kind !== 'referent') this.cellOf(of).changed = step;
    this.markChanged(of, step);
  }

  private expression(id: ExpressionId): Expression {
    return this.memory.code.expressions[id]!;
  }

  private variable(name: string): Cell {
    const cell = this.lookUp(name);
    if (cell !== undefined) return cell;
    return this.variables.set(name, new Cell(UNKNOWN)).get(name)!;
  }

  private lookUp(name: string): Cell | undefined {
    return this.variables.get(name) ?? this.outer?.lookUp(name);
  }

  private construct(id: ExpressionId, step: number): Cell {
    const { kind, text, of, sites = [] } = this.expression(id);
    const { objects, code } = this.memory;
    if (kind === 'list' || kind === 'append' || kind === 'concatenation') {
      return step === UNKNOWN ? new Cell(step) : this.append(id, step);
    }
    if (kind === 'clone') {
      const clone = new Cell(step, this.cellOf(of, step).referent.copy(step));
      return Object.assign(clone, { length: this.reported.get(of)?.size });
    }
    if (kind === 'address' || kind === 'allocation') {
      const [object, address] = [this.cellOf(of, step), this.reported.get(id)?.size];
      if (kind === 'allocation' && address !== undefined) objects.set(address, object);
      if (text !== '') object.location = this.locationOf(text, of);
      return new Cell(step, object);
    }
    const cell = new Cell(step);
    for (const site of sites) {
      cell.setPart(code.operations[site]!.name!, this.results.get(site) ?? new Cell(step));
    }
    return cell;
  }

  /** Models `append` as if the slice had enough capacity, so that old elements keep their steps. */
  private append(id: ExpressionId, step: number): Cell {
    const { kind, of, operands = [] } = this.expression(id);
    const base = this.cellOf(of, step);
    const start = kind === 'list' ? 0 : (this.reported.get(of)?.size ?? base.length);
    let added = operands.map((operand) => this.cellOf(operand, step));
    const count =
      kind === 'concatenation'
        ? (this.reported.get(operands[0]!)?.size ?? added[0]!.length)
        : added.length;
    if (start === undefined || count === undefined) return new Cell(step);
    if (kind === 'concatenation') {
      const { referent } = added[0]!;
      added = Array.from({ length: count }, (_, i) => referent.part(String(i)));
    }
    const elements = start === 0 ? new Cell(step) : base.referent;
    added.forEach((cell, i) => elements.setPart(String(start + i), cell.copy(step)));
    return Object.assign(new Cell(step, elements), { length: start + count });
  }

  /** Returns UNKNOWN if there is evidence that code which is not recorded has written the value. */
  private writerOf(id: ExpressionId, text: string): number {
    const cell = this.cellOf(id);
    const step = Math.max(cell.lastChange, this.placementOf(id));
    if (cell.text === text) return step;
    const isAssigned = cell.text !== undefined && cell.lastChange === cell.step;
    const isOverwritten = isAssigned && SCALAR.test(text) && SCALAR.test(cell.text!);
    return isOverwritten || step < this.memory.completeFrom ? UNKNOWN : step;
  }

  /** For a field of an element or of a result, returns the step that put that struct there. */
  private placementOf(id: ExpressionId): number {
    const { kind, of } = this.expression(id);
    if (kind === 'field' || kind === 'referent') return this.placementOf(of);
    return kind === 'element' || kind === 'call' ? this.cellOf(id).step : UNKNOWN;
  }
}
