/**
 * A set in an array, for elements that are usually deleted soon after they are added. A `Set` would
 * keep rebuilding its hash table. Each operation takes linear time.
 */
export class ShortSet<T> {
  private readonly elements: T[] = [];

  add(element: T): void {
    if (!this.elements.includes(element)) this.elements.push(element);
  }

  delete(element: T): void {
    const { elements } = this;
    const at = elements.indexOf(element);
    if (at === elements.length - 1) elements.pop();
    else if (at >= 0) elements.splice(at, 1);
  }

  /** Empties the set, and returns its elements in the order in which they were added. */
  takeAll(): T[] {
    return this.elements.splice(0);
  }
}
