/** Tracks the variables around the code that is being rewritten, and which of them are captured. */

/** The variables that one function or block declares. */
interface Declared {
  /** The code of the `Scope` that has their values. */
  readonly scope: string;
  /** The variable that holds the frame of their function. */
  readonly frame: string;
  readonly ids: ReadonlySet<string>;
  /** Those that an inner function uses. */
  readonly captured: Set<string>;
}

export class Declarations {
  private readonly stack: Declared[] = [];

  /** Rewrites a function's body, and returns it after the code that prepares its scope. */
  inFunction(frame: string, ids: ReadonlySet<string>, rewrite: () => string): string {
    const [text, captured] = this.within({ scope: `${frame}.scope`, frame, ids }, rewrite);
    return captured === undefined ? text : `${frame}.capture(${captured});${text}`;
  }

  /** Rewrites a block, which gets a scope for each execution if its variables are captured. */
  inBlock(ids: readonly string[], rewrite: () => string): string {
    if (ids.length === 0) return rewrite();
    const { frame } = this.stack.at(-1)!;
    const scope = `${frame}_${this.stack.length}`;
    const [text, captured] = this.within({ scope, frame, ids: new Set(ids) }, rewrite);
    const block = captured === undefined ? '' : `.block(${captured})`;
    return `{const ${scope}=${frame}.scope${block};${text}}`;
  }

  /** Notes a use of a variable, and returns the code of its scope. Undefined for a global. */
  use(id: string): string | undefined {
    const owner = this.stack.findLast(({ ids }) => ids.has(id));
    if (owner?.frame !== this.stack.at(-1)!.frame) owner?.captured.add(id);
    return owner?.scope;
  }

  private within(
    declared: Omit<Declared, 'captured'>,
    rewrite: () => string,
  ): [text: string, captured: string | undefined] {
    const captured = new Set<string>();
    this.stack.push({ ...declared, captured });
    const text = rewrite();
    this.stack.pop();
    return [text, captured.size === 0 ? undefined : JSON.stringify([...captured])];
  }
}
