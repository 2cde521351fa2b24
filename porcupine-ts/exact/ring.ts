/**
 * A circular doubly linked list of integers, with `end` as its sentinel. A removed item can be put
 * back in its old place if all later changes are undone first (Knuth's dancing links).
 */
export class Ring {
  readonly end: number;
  private readonly before: Int32Array;
  private readonly after: Int32Array;

  /** @param end the sentinel, which must be greater than every item */
  constructor(end: number) {
    this.end = end;
    // Each item initially links to itself, so removing it has no effect.
    this.before = Int32Array.from({ length: end + 1 }, (_, item) => item);
    this.after = this.before.slice();
  }

  /** The first item, or `end` if the list is empty. */
  get first(): number {
    return this.after[this.end]!;
  }

  next(item: number): number {
    return this.after[item]!;
  }

  insert(item: number, place: number): void {
    this.before[item] = this.before[place]!;
    this.after[item] = place;
    this.putBack(item);
  }

  remove(item: number): void {
    this.after[this.before[item]!] = this.after[item]!;
    this.before[this.after[item]!] = this.before[item]!;
  }

  putBack(item: number): void {
    this.after[this.before[item]!] = item;
    this.before[this.after[item]!] = item;
  }
}
