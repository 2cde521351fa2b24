import type { Implementation } from '../../../framework/definitions/define/implementation.ts';
import type { Change } from '../../source-changes.ts';
import { loadChanged } from '../node-changed-example.ts';

/** A correct solution whose design differs from that of an example, written as edits of it. */
export interface Design {
  readonly name: string;
  /** The changes of each example that the design replaces, by its path. */
  readonly edits: Readonly<Record<string, readonly Change[]>>;
  /** The layers of a design that builds on the reference instead. Default: none. */
  readonly layers?: object;
  /** The labs or parts that the design implements. A deep test runs all their tests. */
  readonly parts: readonly string[];
  /** The tests that look most closely at what differs. They run at every commit. */
  readonly tests: readonly string[];
}

/** Loads the examples of a design as one implementation. */
export async function loadDesign({ name, edits, layers }: Design): Promise<Implementation> {
  const files: Implementation[] = [];
  for (const [file, changes] of Object.entries(edits)) files.push(await loadChanged(file, changes));
  return {
    ...files[0]!,
    name,
    evaluate: () => Object.assign({}, ...files.map((file) => file.evaluate()), layers) as object,
  };
}
