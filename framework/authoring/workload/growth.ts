/**
 * Bounds how a cost grows between two sizes of one workload. Code that avoids a protocol's main
 * idea is usually correct, but pays the cost that the protocol exists to avoid. A bound on growth
 * catches such code without limiting the constant overhead of any design.
 */
import type { Random } from '../../../sim/index.ts';
import type { Tester } from '../../definitions/define/tester.ts';

/** A cost that is measured from outside the code under test, such as bytes or virtual time. */
export interface Cost {
  /** A noun phrase with the unit, such as `the size of the snapshot in bytes`. */
  readonly name: string;
  /** The maximum growth of the cost per unit that is added to the workload's size. */
  readonly maxSlope: number;
  /** The check that this cost belongs to, if it differs from that of the other costs. */
  readonly check?: string;
  /** The kind of the failure, on which its signature depends. Default: `name` */
  readonly kind?: string;
}

/** A workload with a size, and the costs that must not grow with that size. */
export interface Growth<Key extends string> {
  /** A noun phrase with the unit, such as `the number of puts`. */
  readonly size: string;
  readonly sizes: readonly [small: number, large: number];
  readonly costs: Readonly<Record<Key, Cost>>;
  /**
   * Runs the workload at one size, and returns its costs. The small size runs first. A cost that is
   * undefined is left out, which the caller must report with `t.skipCheck`.
   */
  measure(size: number): Promise<Readonly<Record<Key, number | undefined>>>;
}

/** Runs a workload at both sizes, and fails `check` if a cost has grown more than it may. */
export async function expectBoundedGrowth<Key extends string>(
  t: Pick<Tester<unknown, unknown>, 'expectWithin' | 'row'>,
  check: string,
  growth: Growth<Key>,
): Promise<void> {
  const [small, large] = growth.sizes;
  const before = await growth.measure(small);
  const after = await growth.measure(large);
  for (const key of Object.keys(growth.costs) as Key[]) {
    const { name, maxSlope, kind = name, check: own = check } = growth.costs[key];
    const [first, second] = [before[key], after[key]];
    if (first === undefined || second === undefined) continue;
    const [from, to] = [Math.round(first), Math.round(second)];
    const limit = from + Math.round(maxSlope * (large - small));
    t.row({ cost: name, small: `${from}`, large: `${to}`, limit: `${limit}` });
    t.expectWithin(own, to <= limit, () => ({
      kind,
      message:
        `when ${growth.size} grew from ${small} to ${large}, ${name} grew from ${from} to ` +
        `${to}; the limit is ${limit}`,
    }));
  }
}

/** Returns the total size of the files on a node's disk, including their names. */
export function storedBytes(
  { world }: Pick<Tester<unknown, unknown>, 'world'>,
  id: string,
): number {
  let bytes = 0;
  for (const [name, { content }] of world.disk(id).files) bytes += name.length + content.length;
  return bytes;
}

/** Returns `length` random letters and digits, so that compression cannot hide their size. */
export function randomText(random: Random, length: number): string {
  let text = '';
  while (text.length < length) text += random.uint32().toString(36);
  return text.slice(0, length);
}
