/**
 * Functions that apply the user's edits in the timeline, such as adding a fault, to a `RunSpec`
 * (the inputs of a run). Each returns a new `RunSpec`.
 */
import type { FaultAction, MessageOverride } from '../../sim/index.ts';
import { isMessageMove, keyOf, MOVE_ID } from '../../harness/live/moves.ts';
import type { Edits, RunSpec } from '../../harness/live/run-spec.ts';

/** The faults that the timeline's menu can apply to a node. */
export const NODE_FAULTS = ['crash', 'pause', 'cut off'] as const;
export type NodeFaultKind = (typeof NODE_FAULTS)[number];

/** Matches the IDs of faults that the user added: `mine-1`, `mine-2` and so on. */
const USER_FAULT = /^mine-(\d+)$/;

export interface NodeFault {
  readonly kind: NodeFaultKind;
  readonly node: string;
  readonly atMs: number;
  readonly untilMs: number;
}

export function withNodeFault(spec: RunSpec, { kind, node, atMs, untilMs }: NodeFault): RunSpec {
  const common = { id: unusedId(spec), atMs, untilMs };
  const fault: FaultAction =
    kind === 'cut off' ? { ...common, kind: 'cut', between: [node] } : { ...common, kind, node };
  return withFault(spec, fault);
}

function unusedId({ edits }: RunSpec): string {
  const numbers = (edits?.faults ?? []).map(({ id }) => Number(USER_FAULT.exec(id)?.[1] ?? 0));
  return `mine-${Math.max(0, ...numbers) + 1}`;
}

/** Adds a fault, or replaces the one with the same ID. */
export function withFault(spec: RunSpec, fault: FaultAction): RunSpec {
  const faults = (spec.edits?.faults ?? []).filter(({ id }) => id !== fault.id);
  return withEdits(spec, { faults: [...faults, fault] });
}

export function withoutFault(spec: RunSpec, id: string): RunSpec {
  const { gone = [], faults = [] } = spec.edits ?? {};
  return withEdits(spec, {
    faults: faults.filter((fault) => fault.id !== id),
    gone: USER_FAULT.test(id) ? gone : [...gone, id],
  });
}

/**
 * Makes one fault of a run editable in the timeline. Actions in the cluster view, such as a crash
 * and a later restart, are stored in `spec.moves` and cannot be edited as faults. If the fault
 * comes from such an action, all actions that start or end faults are converted to `spec.edits`.
 * @param faults the faults of the run's plan
 * @returns a `RunSpec` for an equivalent run, and the fault's ID in that run
 */
export function editable(
  spec: RunSpec,
  faults: readonly FaultAction[],
  id: string,
): { readonly spec: RunSpec; readonly id: string } {
  if (!id.startsWith(MOVE_ID)) return { spec, id };
  const moves = spec.moves?.filter((move) => isMessageMove(move) || move.do === 'request');
  let result = { spec: { ...spec, moves } as RunSpec, id };
  for (const fault of faults) {
    const newId = fault.id.startsWith(MOVE_ID) ? unusedId(result.spec) : fault.id;
    const changed = withFault(result.spec, { ...fault, id: newId });
    result = { spec: changed, id: fault.id === id ? newId : result.id };
  }
  return result;
}

/** Overrides how the network treats one message, for example by dropping or delaying it. */
export function withMessage(spec: RunSpec, message: MessageOverride): RunSpec {
  return withEdits(spec, { messages: [...otherMessages(spec, message), message] });
}

/** Removes the override of one message, so that the network treats it as in the original run. */
export function withoutMessage(spec: RunSpec, message: MessageOverride): RunSpec {
  return withEdits(spec, { messages: otherMessages(spec, message) });
}

function otherMessages({ edits }: RunSpec, message: MessageOverride): readonly MessageOverride[] {
  return (edits?.messages ?? []).filter((other) => keyOf(other) !== keyOf(message));
}

/**
 * Changes the seed. Keeps the faults that the user added, but drops edits of individual messages
 * and of the old seed's random faults, because the new run does not have those.
 */
export function withSeed({ edits, moves, plan: _plan, ...spec }: RunSpec, seed: string): RunSpec {
  const faults = edits?.faults?.filter(({ id }) => USER_FAULT.test(id)) ?? [];
  const timed = moves?.filter((move) => !isMessageMove(move)) ?? [];
  const { withoutFaults, clients } = edits ?? {};
  const reseeded = { ...spec, seed, ...(timed.length > 0 && { moves: timed }) };
  return withEdits(reseeded, { withoutFaults, clients, faults });
}

/**
 * Returns a copy of `spec` with `change` merged into its edits. Empty lists of edits are omitted,
 * so that URLs stay short.
 */
function withEdits(spec: RunSpec, change: Edits): RunSpec {
  const edits = Object.entries({ ...spec.edits, ...change }).filter(([, value]) =>
    Array.isArray(value) ? value.length > 0 : value === true,
  );
  const { edits: _before, ...rest } = spec;
  return edits.length === 0 ? rest : { ...rest, edits: Object.fromEntries(edits) };
}
