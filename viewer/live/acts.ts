import type { FaultAction, MessageOverride } from '../../sim/index.ts';
import { keyOf } from '../../harness/live/moves.ts';
import type { Edits, RunSpec } from '../../harness/live/run-spec.ts';

/** What can be done to a node. */
export const NODE_ACTS = ['crash', 'pause', 'cut off'] as const;
export type NodeAct = (typeof NODE_ACTS)[number];

/** Faults that readers add are called `mine-1` and so on. */
const MINE = /^mine-(\d+)$/;

/** A fault on a node, from a moment on. */
export interface Blow {
  readonly act: NodeAct;
  readonly node: string;
  readonly atMs: number;
  readonly untilMs: number;
}

/** The run with one more fault. */
export function struck(wish: RunSpec, { act, node, atMs, untilMs }: Blow): RunSpec {
  const numbers = (wish.edits?.faults ?? []).map(({ id }) => Number(MINE.exec(id)?.[1] ?? 0));
  const when = { id: `mine-${Math.max(0, ...numbers) + 1}`, atMs, untilMs };
  const fault: FaultAction =
    act === 'cut off' ? { ...when, kind: 'cut', between: [node] } : { ...when, kind: act, node };
  return withFault(wish, fault);
}

/** The run with a fault that is new, or in place of the one of its name. */
export function withFault(wish: RunSpec, fault: FaultAction): RunSpec {
  const faults = (wish.edits?.faults ?? []).filter(({ id }) => id !== fault.id);
  return changed(wish, { faults: [...faults, fault] });
}

export function withoutFault(wish: RunSpec, id: string): RunSpec {
  const { gone = [], faults = [] } = wish.edits ?? {};
  return changed(wish, {
    faults: faults.filter((fault) => fault.id !== id),
    gone: MINE.test(id) ? gone : [...gone, id],
  });
}

/** The run in which one message fares otherwise. */
export function withMessage(wish: RunSpec, message: MessageOverride): RunSpec {
  return changed(wish, { messages: [...withoutIt(wish, message), message] });
}

/** The run in which a message fares as it would have. */
export function withoutMessage(wish: RunSpec, message: MessageOverride): RunSpec {
  return changed(wish, { messages: withoutIt(wish, message) });
}

function withoutIt({ edits }: RunSpec, message: MessageOverride): readonly MessageOverride[] {
  return (edits?.messages ?? []).filter((other) => keyOf(other) !== keyOf(message));
}

/** The same with another seed. What was changed in the faults of the first one does not fit it. */
export function withSeed({ edits, plan: _plan, ...wish }: RunSpec, seed: string): RunSpec {
  const faults = edits?.faults?.filter(({ id }) => MINE.test(id)) ?? [];
  return { ...wish, seed, ...(faults.length > 0 && { edits: { faults } }) };
}

function changed(wish: RunSpec, change: Edits): RunSpec {
  const edits = Object.entries({ ...wish.edits, ...change }).filter(
    ([, list]) => (list ?? []).length > 0,
  );
  const { edits: _before, ...rest } = wish;
  return edits.length === 0 ? rest : { ...rest, edits: Object.fromEntries(edits) };
}
