/**
 * Functions that apply the user's edits in the timeline, such as adding a fault, to a `RunSpec`
 * (the inputs of a run). Each returns a new `RunSpec`.
 */
import type { FaultAction, MessageOverride } from '../../sim/index.ts';
import { isMessageMove, keyOf, MOVE_ID, overrideOf, type Move } from '../../harness/live/moves.ts';
import type { Edits, RunSpec } from '../../harness/live/run-spec.ts';

/** The faults that the timeline's menu can apply to a node. */
export const NODE_FAULTS = ['crash', 'pause', 'cut off', 'time out'] as const;
export type NodeFaultKind = (typeof NODE_FAULTS)[number];

/** Matches the IDs of faults that the user added: `mine-1`, `mine-2` and so on. */
const USER_FAULT = /^mine-(\d+)$/;

export interface NodeFault {
  readonly kind: NodeFaultKind;
  readonly node: string;
  readonly atMs: number;
  readonly untilMs: number;
}

/** Adds a fault of one node, where possible as the moves that the cluster view offers. */
export function withNodeFault(spec: RunSpec, fault: NodeFault): RunSpec {
  const { kind, node, atMs, untilMs } = fault;
  if (kind === 'time out') return withMoves(spec, { do: 'timeout', node, atMs });
  // A partition would have to name all other nodes, and some of them may not exist yet.
  if (kind === 'cut off')
    return withFault(spec, { id: unusedId(spec), kind: 'cut', between: [node], atMs, untilMs });
  const end = kind === 'crash' ? 'restart' : 'resume';
  return withMoves(spec, { do: kind, node, atMs }, { do: end, node, atMs: untilMs });
}

function withMoves(spec: RunSpec, ...moves: readonly Move[]): RunSpec {
  return { ...spec, moves: [...(spec.moves ?? []), ...moves] };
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
  const { link, type, n, fate } = message;
  const [from = '', to = ''] = link.split('>');
  const change =
    typeof fate === 'string'
      ? { do: fate }
      : ({ do: 'delay', delayMs: fate.delayUs / 1000 } as const);
  return withMoves(withoutMessage(spec, message), { from, to, type, n, ...change });
}

/** Removes the override of one message, so that the network treats it as in the original run. */
export function withoutMessage(spec: RunSpec, message: MessageOverride): RunSpec {
  const isOther = (other: MessageOverride): boolean => keyOf(other) !== keyOf(message);
  const moves = spec.moves?.filter((move) => !isMessageMove(move) || isOther(overrideOf(move)));
  const messages = spec.edits?.messages?.filter(isOther) ?? [];
  return withEdits({ ...spec, ...(moves && { moves }) }, { messages });
}

/** Returns the changes to messages from both views, and those in the links of earlier versions. */
export function changedMessages({ edits, moves = [] }: RunSpec): MessageOverride[] {
  return [...(edits?.messages ?? []), ...moves.filter(isMessageMove).map(overrideOf)];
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
