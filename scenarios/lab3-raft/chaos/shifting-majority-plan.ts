import { z } from 'zod';
import type { Random } from '../../../sim/index.ts';
import type { ClientPlan } from '../../../framework/definitions/define/plan.ts';
import type { DrawStream } from '../../../framework/definitions/define/scenario.ts';

/**
 * The client id of the fault injector, `MajorityShifter`. A plan stores the injector as a client
 * whose operations are the rounds.
 */
export const ADVERSARY = 'adversary';

/**
 * The ways to choose the servers that can communicate in a round. Every move except `all` selects a
 * bare majority.
 * - `all`: every server.
 * - `apart`: excludes the leader, and shares a single server with the previous majority.
 * - `around`: includes the leader, with different followers than before.
 * - `back`: includes the previous leader, and excludes the current one.
 */
export const MOVES = ['all', 'apart', 'around', 'back'] as const;

export const round: z.ZodType<Round> = z.strictObject({
  op: z.literal('round'),
  move: z.enum(MOVES),
  order: z.array(z.int().min(0)),
  crashes: z.boolean(),
  others: z.enum(['cut off', 'down']),
  lateMs: z.int().min(0),
  commands: z.int().min(0),
  paceMs: z.int().min(0),
  audience: z.int().min(0),
  beforeMs: z.int().min(0),
  afterMs: z.int().min(0),
});

export interface Round {
  readonly op: 'round';
  readonly move: (typeof MOVES)[number];
  /** The server indices in random order. Earlier servers are preferred for the majority. */
  readonly order: number[];
  /**
   * If true, the servers that are in both this majority and the previous one crash and restart at
   * the start of the round. The previous leader is exempt.
   */
  readonly crashes: boolean;
  /**
   * Whether the servers outside the majority are disconnected or crashed. The current and the
   * previous leader are only ever disconnected.
   */
  readonly others: 'cut off' | 'down';
  /** Maximum extra delay of a message, in ms. 0 disables delays. */
  readonly lateMs: number;
  /** Number of commands submitted to the leader. */
  readonly commands: number;
  /** Interval between commands, in ms. */
  readonly paceMs: number;
  /** Number of followers that receive the commands. With too few, the commands cannot commit. */
  readonly audience: number;
  /** Pauses before and after the commands, in ms. */
  readonly beforeMs: number;
  readonly afterMs: number;
}

/**
 * A low estimate of the duration of a round, in ms. It determines how many rounds are generated, so
 * that there are enough for the whole fault phase.
 */
const SHORTEST_MS = 100;

/**
 * The probabilities and limits from which the rounds of one run are generated. They are themselves
 * random, so that different seeds produce different kinds of runs.
 */
interface Mood {
  readonly moves: readonly Round['move'][];
  /** If true, the moves repeat in order. Otherwise each round picks a random move. */
  readonly isInTurn: boolean;
  readonly crashes: number;
  readonly down: number;
  readonly late: number;
  readonly lateMs: number;
  readonly silent: number;
  readonly commands: number;
  readonly restMs: number;
}

function drawMood(random: Random): Mood {
  return {
    moves: random.pick([
      ['apart', 'apart', 'around', 'back'],
      ['apart', 'back'],
      ['apart', 'around', 'back'],
      ['apart'],
      ['all', 'apart'],
      ['all', 'around', 'apart', 'back'],
    ] as const),
    isInTurn: random.chance(1, 2),
    crashes: random.pick([0, 2, 4]),
    down: random.pick([0, 2, 4]),
    late: random.pick([0, 0, 1, 3]),
    lateMs: random.pick([20, 300, 1500]),
    silent: random.pick([0, 1, 3]),
    commands: random.pick([1, 3, 12]),
    restMs: random.pick([10, 60, 300]),
  };
}

/**
 * Draws the rounds of a run. Each round has its own random stream, so that removing one round does
 * not change the others.
 */
export function drawRounds(stream: DrawStream, servers: number, chaosMs: number): ClientPlan {
  const mood = drawMood(stream('mood'));
  const ids = Array.from({ length: servers }, (_, i) => i);
  const count = Math.max(1, Math.floor(chaosMs / SHORTEST_MS));
  const rounds = Array.from({ length: count }, (_, i) =>
    drawRound(stream(`round/${i}`), mood, ids, i),
  );
  return { id: ADVERSARY, settings: {}, intents: rounds.map((one) => ({ ...one })) };
}

function drawRound(random: Random, mood: Mood, ids: readonly number[], i: number): Round {
  const few = (ids.length >> 1) + 1;
  const isLate = random.chance(mood.late, 4);
  const lateMs = random.between(1, mood.lateMs);
  const isSilent = random.chance(mood.silent, 4);
  const commands = random.between(1, mood.commands);
  const anyMove = random.pick(mood.moves);
  const move = mood.isInTurn ? mood.moves[i % mood.moves.length]! : anyMove;
  const rest = (move === 'all' ? ids.length : few) - 1;
  return {
    op: 'round',
    move,
    order: random.shuffle(ids),
    crashes: random.chance(mood.crashes, 4),
    others: random.chance(mood.down, 4) ? 'down' : 'cut off',
    lateMs: isLate ? lateMs : 0,
    commands: isSilent ? 0 : commands,
    paceMs: random.pick([0, 0, 5, 20]),
    audience: random.pick([0, random.between(0, rest), rest]),
    beforeMs: random.pick([0, 0, mood.restMs]),
    afterMs: random.between(0, mood.restMs),
  };
}
