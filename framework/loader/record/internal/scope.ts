/** The variables of running JavaScript. */
import type { LastWrite } from './writers.ts';

/** A variable's value. `step` has produced that value, possibly as a field of another object. */
export interface Variable extends LastWrite {
  /** The name in the user's code, to which the bundler may have added digits in the identifier. */
  readonly name: string;
  /** The step that has stored the value in the variable. */
  readonly writer: number | undefined;
}

const NONE: readonly string[] = [];

/** The variables of one call, or those of one execution of a block that inner functions use. */
export class Scope {
  /** By their identifiers. */
  readonly variables: Map<string, Variable> = new Map();
  /** The site of the function. Undefined at the top level. */
  readonly site: number | undefined;
  /** The scope of the whole call, which is this one unless it belongs to a block. */
  readonly call: Scope;
  /** The identifiers that inner functions use. These variables can outlive the call. */
  captured: readonly string[] = NONE;
  /** True while the call is suspended at an `await`. */
  isWaiting = false;
  /** True if the variables may differ from those in the log of the node's state. */
  isChanged = true;

  constructor(site: number | undefined, call?: Scope) {
    this.site = site;
    this.call = call ?? this;
  }

  /** Returns the scope for one execution of a block, such as one iteration of a loop. */
  block(captured: readonly string[]): Scope {
    const scope = new Scope(this.site, this.call);
    scope.captured = captured;
    return scope;
  }

  /** Returns the scope that stores a variable which is declared in this one. */
  holderOf(id: string): Scope {
    return this.call === this || this.captured.includes(id) ? this : this.call;
  }
}
