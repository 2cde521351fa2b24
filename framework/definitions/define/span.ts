/** An interval during which a node worked on something. A timeline consists of spans. */
export interface Span {
  /** The timeline row that the span belongs to, usually a node's name. */
  readonly row: string;
  /** A short description of the work for the timeline's legend, such as `map`. */
  readonly what: string;
  /** The character that draws the span in a text timeline. */
  readonly mark: string;
  /**
   * Text to print inside the span if there is room. If set, the mark is drawn only at the span's
   * start.
   */
  readonly label?: string;
  /** The start of the span, in ms of virtual time. `toMs` is its end. */
  readonly fromMs: number;
  readonly toMs: number;
}
