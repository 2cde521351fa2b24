/** Functions that return a `RunSpec` (the inputs of a run) with other moves or another seed. */
import type { MessageOverride } from '../../../sim/index.ts';
import { MOVE_ID } from '../../../framework/definitions/define/move-id.ts';
import {
  isFaultMove,
  isMessageMove,
  moveId,
  keyOf,
  type MessageMove,
  type Move,
} from '../../../framework/pack/moves.ts';
import type { RunSpec } from '../../../framework/pack/run-spec.ts';

/** The prefix of the IDs of a user's faults in links of versions up to 0.4.0. */
const OLD_USER_FAULT = 'mine-';

export function withMove(spec: RunSpec, move: Move): RunSpec {
  return { ...spec, moves: [...(spec.moves ?? []), move] };
}

/** Removes the matching moves, and all later moves that change their faults. */
export function withoutMoves(
  { moves = [], ...spec }: RunSpec,
  matches: (move: Move, index: number) => boolean,
): RunSpec {
  const remaining: Move[] = [];
  // A move's ID is its position, so references to it must be renumbered.
  const newIds = new Map<string, string>();
  for (const [i, move] of moves.entries()) {
    if (matches(move, i)) continue;
    newIds.set(moveId(i), moveId(remaining.length));
    if (!isFaultMove(move) || !move.fault.startsWith(MOVE_ID)) remaining.push(move);
    else if (newIds.has(move.fault)) remaining.push({ ...move, fault: newIds.get(move.fault)! });
  }
  return remaining.length === 0 ? spec : { ...spec, moves: remaining };
}

/**
 * Changes the seed. Drops the changes to single messages and to the faults that were drawn from the
 * old seed, because the new run does not have those.
 */
export function withSeed({ edits, plan: _plan, ...spec }: RunSpec, seed: string): RunSpec {
  const { withoutFaults, clients } = edits ?? {};
  const faults = edits?.faults?.filter(({ id }) => isUserFault(id));
  return withoutMoves(
    { ...spec, seed, ...(edits && { edits: { withoutFaults, clients, faults } }) },
    (move) => isMessageMove(move) || (isFaultMove(move) && isDrawnFault(spec, move.fault)),
  );
}

/** Changes a parameter for a number of nodes, through the experiment's option if one sets it. */
export function withSize(spec: RunSpec, param: string, option: string, size: number): RunSpec {
  const { experiment } = spec;
  if (experiment?.settings[option] === undefined)
    return { ...spec, params: { ...spec.params, [param]: size } };
  const settings = { ...experiment.settings, [option]: [String(size)] };
  return { ...spec, experiment: { ...experiment, settings } };
}

/**
 * Converts the changed messages of a link of versions up to 0.4.0 to moves, so that the user can
 * see them and take them back. The run stays the same. If moves cannot express all of the changes,
 * as in a damaged link, the spec is returned unchanged.
 */
export function withMessagesAsMoves(spec: RunSpec): RunSpec {
  const { messages, ...edits } = spec.edits ?? {};
  if (messages === undefined) return spec;
  const { moves = [] } = spec;
  try {
    // A move takes precedence over an edit of the same message.
    const moved = new Set(
      moves
        .filter(isMessageMove)
        .map((move) => keyOf({ ...move, link: `${move.from}>${move.to}` })),
    );
    const added = messages.filter((message) => !moved.has(keyOf(message))).map(moveOf);
    return added.every((move) => move !== undefined)
      ? { ...spec, edits, moves: [...moves, ...added] }
      : spec;
  } catch {
    // The spec has not been validated yet. The worker will report the invalid field.
    return spec;
  }
}

function moveOf({ link, type, n, fate }: MessageOverride): MessageMove | undefined {
  const [from = '', to, ...rest] = link.split('>');
  if (to === undefined || rest.length > 0) return undefined;
  if (fate === 'drop' || fate === 'duplicate') return { do: fate, from, to, type, n };
  if (fate.and !== undefined || !Number.isInteger(fate.delayUs)) return undefined;
  return { do: 'delay', from, to, type, n, delayMs: fate.delayUs / 1000 };
}

/**
 * Returns false for a fault that every seed has. The ID of an option's fault starts with the name
 * of that option, and ends with a number such as `#2` if the fault is one of several random ones.
 */
function isDrawnFault({ experiment }: RunSpec, id: string): boolean {
  const { settings = {}, faults = [] } = experiment ?? {};
  const isOfOption = Object.hasOwn(settings, id.split(' ')[0]!) && !/ #\d+$/.test(id);
  return !isUserFault(id) && !isOfOption && faults.every((listed) => listed.id !== id);
}

function isUserFault(id: string): boolean {
  return id.startsWith(MOVE_ID) || id.startsWith(OLD_USER_FAULT);
}
