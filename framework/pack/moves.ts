/** The actions of a playground user, and their translation into changes of a plan. */
import type { FaultAction, MessageOverride } from '../../sim/index.ts';
import type { ClientPlan, Intent, Plan } from '../definitions/define/plan.ts';
import { MOVE_ID } from '../definitions/define/move-id.ts';

/**
 * One action of a user, at a moment of virtual time in ms. A move changes nothing before that
 * moment. A crash, pause or partition lasts until a later move ends it, or until the scenario ends
 * its fault phase and heals everything.
 */
export type Move =
  | NodeMove
  | TimeoutMove
  | PartitionMove
  | CutMove
  | HealMove
  | MessageMove
  | RequestMove
  | FaultMove;

/** Crashes or pauses a node, or ends a crash or pause. */
export interface NodeMove {
  readonly do: 'crash' | 'restart' | 'pause' | 'resume';
  readonly node: string;
  readonly atMs: number;
}

/** Makes a node time out now. Its clock skips ahead, so that its pending timers fire. */
export interface TimeoutMove {
  readonly do: 'timeout';
  readonly node: string;
  readonly atMs: number;
  /**
   * If true, the clock skips from timer to timer until the node sends a request, which also works
   * for code that counts ticks. By default the clock skips once, as lessons and older links expect.
   */
  readonly untilSend?: boolean | undefined;
}

/**
 * Splits the network into two sides, replacing any earlier split. A node that is on neither side
 * can still reach both sides. For example, the sides `[s0]` and `[s1]` cut only the link between s0
 * and s1.
 */
export interface PartitionMove {
  readonly do: 'partition';
  readonly sides: readonly [readonly string[], readonly string[]];
  readonly atMs: number;
}

/** Drops all messages in one direction, including replies. */
interface CutMove {
  readonly do: 'cut';
  readonly from: readonly string[];
  readonly to: readonly string[];
  readonly atMs: number;
}

/** Ends all partitions and cut links. */
export interface HealMove {
  readonly do: 'heal';
  readonly atMs: number;
}

/** Drops, delays or duplicates one message. */
export interface MessageMove {
  readonly do: 'drop' | 'delay' | 'duplicate';
  readonly from: string;
  readonly to: string;
  /** The message type or RPC method. Replies have the type `<method>.reply`. */
  readonly type: string;
  /** The message's number among those of its type from `from` to `to`, starting at 0. */
  readonly n: number;
  /** For `delay`, the time from sending to delivery. Default: {@link DEFAULT_DELAY_MS}. */
  readonly delayMs?: number | undefined;
}

/** Starts a new client that performs one operation. Clients are numbered after the plan's own. */
export interface RequestMove {
  readonly do: 'request';
  /** The operation. Default: the first operation of the plan's first client. */
  readonly intent?: Intent | undefined;
  readonly atMs: number;
}

/** Removes a fault of the plan or of an earlier move, or gives it new times. */
export interface FaultMove {
  readonly do: 'remove' | 'reschedule';
  /** The ID of the fault. */
  readonly fault: string;
  /** The start of the fault. For `reschedule`, its new start. */
  readonly atMs: number;
  /** For `reschedule`, the new end. Default: the fault has no end. */
  readonly untilMs?: number | undefined;
}

export const DEFAULT_DELAY_MS = 100;

/** The latest time that a move can name. */
export const MAX_MOVE_AT_MS = 3_600_000;

/** The time that a `timeout` move skips. It is longer than any timeout that a view draws. */
const SKIP_MS = 10_000;

/** The duration of a `timeout` move with `untilSend`. It is enough for 5,000 ticks. */
const FAST_FORWARD_MS = 5;

/** Returns the ID of the move with this index, which is also the ID of the fault that it adds. */
export function moveId(index: number): string {
  return `${MOVE_ID}${index + 1}`;
}

const ALL_PPM = 1_000_000;

/** Returns true for the kind and the ID of a fault that a one-way cut has added. */
export function isCutMove(kind: string, id: string): boolean {
  return kind === 'loss' && id.startsWith(MOVE_ID);
}

/** A plan with moves applied. */
export interface MovedPlan {
  readonly plan: Plan;
  /** A sentence for each move that could not be applied, by the move's ID (see {@link moveId}). */
  readonly warnings: ReadonlyMap<string, string>;
}

export function isMessageMove(move: Move): move is MessageMove {
  return !('atMs' in move);
}

export function isFaultMove(move: Move): move is FaultMove {
  return 'fault' in move;
}

/**
 * Returns the moves that have a time, with their indexes, in the order in which they apply. That is
 * the order of time, but a {@link FaultMove} stays between the moves before and after it that can
 * end its fault, because it refers to the run that the user saw.
 */
function inOrder(moves: readonly Move[]): { move: Exclude<Move, MessageMove>; i: number }[] {
  let stage = 0;
  const partitions = moves.flatMap((move, i) => (move.do === 'partition' ? moveId(i) : []));
  const changesPartition = moves.some(
    (move) => isFaultMove(move) && partitions.includes(move.fault),
  );
  const timed = moves.flatMap((move, i) => {
    if (moves.slice(Math.max(0, i - 1), i + 1).some(isFaultMove)) stage++;
    const isIndependent =
      move.do === 'partition'
        ? !changesPartition
        : ['request', 'crash', 'pause', 'cut'].includes(move.do);
    return isMessageMove(move) ? [] : [{ move, i, stage: isIndependent ? 0 : stage }];
  });
  return timed.toSorted((a, b) => a.stage - b.stage || a.move.atMs - b.move.atMs);
}

/** Applies moves to a plan. */
export function applyMoves(plan: Plan, moves: readonly Move[]): MovedPlan {
  let faults = plan.faults;
  const clients = [...plan.clients];
  const warnings = new Map<string, string>();
  for (const { move, i } of inOrder(moves)) {
    if (move.do === 'request') {
      const client = newClient(clients, move);
      if (client === undefined)
        warnings.set(moveId(i), 'This scenario has no clients to send a request.');
      else clients.push({ ...client, startMs: move.atMs });
      continue;
    }
    const changed = faultsAfter(faults, move, moveId(i));
    const verb = isFaultMove(move) ? 'change' : 'end';
    if (changed !== undefined) faults = changed;
    else
      warnings.set(
        moveId(i),
        `"${describeMove(move)}" had no effect, because it found no fault to ${verb}.`,
      );
  }
  const overrides = new Map<string, MessageOverride>();
  for (const override of [...plan.overrides, ...moves.filter(isMessageMove).map(overrideOf)]) {
    overrides.set(keyOf(override), override);
  }
  const moved = { ...plan, faults, clients, overrides: [...overrides.values()] };
  return { plan: moved, warnings };
}

/** Returns the faults that {@link applyMoves} gives a plan that has the `planned` faults. */
export function faultsWithMoves(
  planned: readonly FaultAction[],
  moves: readonly Move[],
): readonly FaultAction[] {
  let faults = planned;
  for (const { move, i } of inOrder(moves)) {
    if (move.do !== 'request') faults = faultsAfter(faults, move, moveId(i)) ?? faults;
  }
  return faults;
}

/** Returns a key that identifies the message of an override. */
export function keyOf({ link, type, n }: Omit<MessageOverride, 'fate'>): string {
  return `${link} ${type} ${n}`;
}

/**
 * Returns the list of faults with the move applied. Returns undefined if the move ends or changes a
 * fault, but there is no such fault.
 */
function faultsAfter(
  faults: readonly FaultAction[],
  move: Exclude<Move, MessageMove | RequestMove>,
  id: string,
): readonly FaultAction[] | undefined {
  const { atMs } = move;
  const end = (matches: (fault: FaultAction) => boolean): FaultAction[] | undefined => {
    const isEnded = (fault: FaultAction): boolean =>
      matches(fault) && fault.atMs <= atMs && atMs < (fault.untilMs ?? Infinity);
    if (!faults.some(isEnded)) return undefined;
    // A fault's duration must be positive. If the move ends a fault at the moment that the fault
    // starts, let the fault last 1 µs.
    return faults.map((fault) =>
      isEnded(fault) ? { ...fault, untilMs: Math.max(atMs, fault.atMs + 0.001) } : fault,
    );
  };
  switch (move.do) {
    case 'crash':
    case 'pause':
      return [...faults, { id, kind: move.do, node: move.node, atMs }];
    case 'timeout': {
      const skip = { id, kind: 'clock', node: move.node, skipMs: SKIP_MS, atMs } as const;
      if (move.untilSend !== true) return [...faults, { ...skip, untilMs: atMs + 0.001 }];
      return [...faults, { ...skip, untilSend: true, untilMs: atMs + FAST_FORWARD_MS }];
    }
    case 'restart':
    case 'resume': {
      const kind = move.do === 'restart' ? 'crash' : 'pause';
      return end((fault) => fault.kind === kind && [fault.node].flat().includes(move.node));
    }
    case 'partition': {
      const earlier = end((fault) => fault.kind === 'partition' && fault.id.startsWith(MOVE_ID));
      // The user chooses among all nodes of the run, and some of them are added after its start.
      const split = { id, groups: move.sides, atMs, allowsLateNodes: true };
      return [...(earlier ?? faults), { ...split, kind: 'partition' }];
    }
    case 'cut':
      // On the labs' networks, a fault of the kind `cut` would let replies through.
      return [...faults, { id, kind: 'loss', from: move.from, to: move.to, ppm: ALL_PPM, atMs }];
    case 'heal':
      return end(
        (fault) =>
          fault.kind === 'partition' || fault.kind === 'cut' || isCutMove(fault.kind, fault.id),
      );
    case 'remove':
    case 'reschedule': {
      const at = faults.findIndex((fault) => fault.id === move.fault);
      if (at < 0) return undefined;
      if (move.do === 'remove') return faults.toSpliced(at, 1);
      return faults.with(at, { ...faults[at]!, atMs, untilMs: move.untilMs });
    }
  }
}

function overrideOf(move: MessageMove): MessageOverride {
  const { from, to, type, n, delayMs = DEFAULT_DELAY_MS } = move;
  const fate = move.do === 'delay' ? { delayUs: Math.round(delayMs * 1000) } : move.do;
  return { link: `${from}>${to}`, type, n, fate };
}

/** Returns a client like the plan's first one, or undefined if there is none to copy. */
function newClient(clients: readonly ClientPlan[], move: RequestMove): ClientPlan | undefined {
  const [first] = clients;
  const intent = move.intent ?? first?.intents[0];
  if (intent === undefined) return undefined;
  const prefix = first?.id.replace(/\d+$/, '') ?? 'c';
  let number = clients.length;
  while (clients.some(({ id }) => id === `${prefix}${number}`)) number++;
  return { id: `${prefix}${number}`, settings: first?.settings ?? {}, intents: [intent] };
}

/** Describes a move as a command, such as `Crash s0`. */
export function describeMove(move: Move): string {
  const verb = move.do[0]!.toUpperCase() + move.do.slice(1);
  if (isMessageMove(move)) return `${verb} ${move.type} from ${move.from} to ${move.to}`;
  switch (move.do) {
    case 'partition':
      return `Partition ${move.sides.map((side) => side.join(' ')).join(' | ')}`;
    case 'cut':
      return `Cut ${move.from.join(' ')} → ${move.to.join(' ')}`;
    case 'timeout':
      return `Make ${move.node} time out`;
    case 'heal':
      return 'Heal the network';
    case 'request':
      return 'Send a request';
    case 'remove':
    case 'reschedule':
      return `${verb} a fault`;
    default:
      return `${verb} ${move.node}`;
  }
}
