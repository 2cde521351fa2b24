/** The planned choices of one episode of episode-run.ts, and the request that they stand for. */
import { z } from 'zod';
import { fleet } from '../../framework/authoring/index.ts';
import type { Random } from '../../sim/index.ts';
import type { ChangeRequest } from './workload.ts';

export const episodeSchema: z.ZodType<Episode> = z.strictObject({
  op: z.enum(['add', 'remove', 'remove-leader', 'transfer', 'reconfigure']),
  prefer: z.array(z.string()),
  size: z.int().min(1),
  step: z.enum(['learner', 'first', 'last']),
  hearing: z.union([z.array(z.string()), z.enum(['short-of-old', 'short-of-new'])]),
  split: z.enum(['brief', 'long']),
  failure: z.enum(['down', 'cut-off']),
  victims: z.enum(['leader', 'informed', 'uninformed']),
  writes: z.int().min(1).max(1000),
  restart: z.enum(['never', 'after-split', 'at-end']),
});

/** One episode. It gives an order of preference instead of servers, because the members change. */
export type Episode = {
  readonly op: ChangeRequest['op'] | 'remove-leader';
  /** The order in which servers are chosen for the request and for the failure. */
  readonly prefer: readonly string[];
  /** The number of voters before the request, or for `reconfigure` the number after it. */
  readonly size: number;
  /** The configuration after which the faults start: with a learner, with new voters, or final. */
  readonly step: 'learner' | 'first' | 'last';
  /**
   * The servers that still hear from the leader after that step: either a list, or as many as
   * possible without forming a majority of the old or of the new voters.
   */
  readonly hearing: readonly string[] | 'short-of-old' | 'short-of-new';
  /** A long split separates the two sides for long enough that they can elect separate leaders. */
  readonly split: 'brief' | 'long';
  readonly failure: 'down' | 'cut-off';
  /** The servers that fail first: the leader, those that heard it, or those that did not. */
  readonly victims: 'leader' | 'informed' | 'uninformed';
  /** The number of writes during the failure. Many writes make the servers take snapshots. */
  readonly writes: number;
  /** When all servers restart, so that they must recover their configurations from disk. */
  readonly restart: 'never' | 'after-split' | 'at-end';
};

/** A kind of request, the step after which it is interrupted, and the servers that hear of it. */
export type Interruption = readonly [
  op: Episode['op'],
  step: Episode['step'],
  hearing: 'short-of-old' | 'short-of-new' | 'random',
];

/**
 * Draws the nth episode of a sweep. Consecutive episodes go through all interruptions, first with a
 * long split and then with a brief one. The other choices are random.
 */
export function drawEpisode(
  random: Random,
  nodes: number,
  interruptions: readonly Interruption[],
  n: number,
): Episode {
  const servers = fleet('s', nodes);
  const [op, step, hearing] = interruptions[n % interruptions.length]!;
  const round = Math.floor(n / interruptions.length);
  // If only a minority has heard of a step, the hardest case is that the leader then fails.
  const victims = random.pick(['leader', 'informed', 'uninformed'] as const);
  const share = random.pick([0, 2, 3, 3]);
  return {
    op,
    prefer: random.shuffle(servers),
    // Three voters are the fewest that tolerate a failure both before and after an addition.
    size: random.pick(op === 'add' ? [1, 2, 3, 3, 3, 3, 3, 4] : [1, 2, 2, 3, 3, 3, 4, 4]),
    step,
    hearing: hearing === 'random' ? servers.filter(() => random.chance(share, 4)) : hearing,
    split: round % 2 === 0 ? 'long' : 'brief',
    failure: random.pick(['down', 'cut-off'] as const),
    victims: hearing === 'random' ? victims : 'leader',
    writes: random.pick([1, 1, 35]),
    restart: random.pick(['never', 'never', 'after-split', 'at-end'] as const),
  };
}

/**
 * Returns the change that brings a group closer to the size from which an episode starts, or
 * undefined if it has that size.
 */
export function resizingOf(
  { op, size }: Episode,
  voters: number,
  nodes: number,
): 'add' | 'remove' | undefined {
  const wanted = op === 'add' ? Math.min(size, nodes - 1) : Math.min(Math.max(size, 2), nodes);
  if (op === 'reconfigure' || voters === Math.max(wanted, 1)) return undefined;
  return voters < wanted ? 'add' : 'remove';
}

/** Returns the request of an episode. */
export function requestOf(
  { op, prefer, size }: Episode,
  leader: string,
  voters: readonly string[],
  servers: readonly string[],
): ChangeRequest {
  const ordered = [...new Set([...prefer, ...servers])].filter((id) => servers.includes(id));
  const follower = ordered.find((id) => id !== leader && voters.includes(id)) ?? leader;
  const outsider = ordered.find((id) => !voters.includes(id));
  if (op === 'reconfigure') return { group: 0, op, voters: ordered.slice(0, size) };
  if (op === 'add') return { group: 0, op, server: outsider ?? leader };
  if (op === 'transfer' || follower === leader)
    return { group: 0, op: 'transfer', server: follower };
  return { group: 0, op: 'remove', server: op === 'remove' ? follower : leader };
}

/** Returns the voters once a request has been performed. */
export function votersAfter(request: ChangeRequest, voters: readonly string[]): readonly string[] {
  if (request.op === 'reconfigure') return request.voters;
  if (request.op === 'add') return [...new Set([...voters, request.server])];
  return request.op === 'remove' ? voters.filter((id) => id !== request.server) : voters;
}
