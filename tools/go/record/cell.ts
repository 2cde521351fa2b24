/** A model of a Go program's memory that holds, instead of each value, the step that wrote it. */
import type { Location } from '../../../framework/definitions/recording/recording.ts';

/** The step of a cell whose writer is unknown. IDs of steps start at 1, and increase. */
export const UNKNOWN = 0;

/** A channel that only the tester reads would otherwise keep all of its values. */
const MAX_QUEUE_LENGTH = 200;

/** A variable, field or element. Parts and referents are created when they are first used. */
export class Cell {
  /** The step that last assigned the cell as a whole. */
  step: number;
  /** The last step that assigned a part of the cell. */
  changed: number = UNKNOWN;
  /** The value that `step` assigned, if it was recorded. */
  text: string | undefined = undefined;
  /** The length of a slice, if it is known. */
  length: number | undefined = undefined;
  /** Set for a field whose address was taken. It names the writes through that pointer. */
  location: Location | undefined = undefined;
  /** The values in a channel. Only a referent has them. */
  queue: Cell[] | undefined = undefined;
  private parts: Map<string, Cell> | undefined = undefined;
  private target: Cell | undefined = undefined;

  /** @param referent the cell that a pointer refers to */
  constructor(step: number, referent?: Cell) {
    this.step = step;
    this.target = referent;
  }

  /** The last step that assigned the cell, or changed its contents. */
  get lastChange(): number {
    const { step, changed, target } = this;
    return Math.max(step, changed, target?.step ?? UNKNOWN, target?.changed ?? UNKNOWN);
  }

  /** The memory that all copies of a pointer, slice, map or channel share. */
  get referent(): Cell {
    return (this.target ??= new Cell(this.step));
  }

  /** Returns a field or an element. One that was never assigned has the step of the whole. */
  part(key: string): Cell {
    let part = this.parts?.get(key);
    if (part === undefined) this.setPart(key, (part = new Cell(this.step)));
    return part;
  }

  setPart(key: string, part: Cell): void {
    (this.parts ??= new Map()).set(key, part);
  }

  /**
   * Assigns a value as Go does: fields are copied, and a referent is shared. Each field keeps its
   * own step, so that it still leads to the statement that computed it.
   * @param source undefined for a newly computed value
   */
  assign(step: number, source?: Cell): this {
    const parts = source?.parts;
    this.target = source?.step === UNKNOWN ? source.target : source?.referent;
    this.text = source?.text;
    this.length = source?.length;
    this.step = step;
    this.parts = undefined;
    for (const [key, part] of parts ?? []) this.setPart(key, part.copy());
    return this;
  }

  copy(step: number = this.step): Cell {
    return new Cell(step).assign(step, this);
  }

  /** Returns the slice `this[start:]`, which shares its elements with this one. */
  slice(start: number, length: number | undefined): Cell {
    const { referent, lastChange } = this;
    const elements = start === 0 ? referent : new Cell(referent.step);
    const moved = start > 0 ? (length ?? 0) : 0;
    for (let i = 0; i < moved; i++) {
      elements.setPart(String(i), referent.part(String(start + i)));
    }
    return Object.assign(new Cell(lastChange, elements), { length });
  }

  /** Adds a value to a channel. */
  send(value: Cell): void {
    const queue = (this.referent.queue ??= []);
    if (queue.push(value) > MAX_QUEUE_LENGTH) queue.shift();
  }

  /**
   * Removes a value from a channel. Code that is not recorded may also use the channel, so this
   * takes the first value with the text that the program has received.
   */
  receive(text: string | undefined): Cell {
    const { queue = [] } = this.referent;
    const index = queue.findIndex((sent) => text === undefined || sent.text === text);
    return index === -1 ? new Cell(UNKNOWN) : queue.splice(index, 1)[0]!;
  }
}
