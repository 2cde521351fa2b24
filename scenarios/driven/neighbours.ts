/**
 * A lab's own clients can work in the cluster of a test, as the neighbours of its body. They give
 * the body a cluster with a past, and they go on to expose a bug that the body has only triggered.
 */
import { z } from 'zod';
import type { FaultAction } from '../../sim/index.ts';
import type { Phases } from '../../framework/definitions/define/phases.ts';
import type { ClientPlan, Decisions } from '../../framework/definitions/define/plan.ts';
import type { DrawStream } from '../../framework/definitions/define/scenario.ts';
import type { Tester } from '../../framework/definitions/define/tester.ts';
import { targetsOf } from '../../sim/faults/target.ts';
import { withLostLeaders, type LedCluster } from '../lost-leaders.ts';
import type { Session } from './session.ts';

/** The options of `withCluster` that put other work around the body. */
export interface NeighbourOptions {
  /**
   * The number of the lab's own clients `n0`, `n1`, ..., which work from the start of the run.
   * Their keys, locks and commands start with `neighbour/`. In `mapreduce`, they read the output
   * files during the job. Default: 0.
   */
  readonly neighbours?: number | undefined;
  /** The virtual time at which the body starts, in ms. Default: 0. */
  readonly startAtMs?: number | undefined;
}

/** The option of the labs whose service outlives the body. */
export interface RecoveryOptions {
  /**
   * The virtual time until which the neighbours work, in ms. Once the body has returned too, all
   * faults end, and the lab checks that the cluster recovers and has lost nothing. By default, the
   * run ends with the body.
   */
  readonly recoverAtMs?: number | undefined;
}

const timeField = z.int().min(0).max(600_000).optional();

export const neighbourFields: Record<keyof NeighbourOptions, z.ZodOptional<z.ZodInt>> = {
  neighbours: z.int().min(0).max(100).optional().describe("number of the lab's own clients"),
  startAtMs: timeField.describe('time at which the test starts'),
};

export const recoveryFields: Record<keyof RecoveryOptions, z.ZodOptional<z.ZodInt>> = {
  recoverAtMs: timeField.describe('earliest time at which the cluster must recover'),
};

/** The start of every key, lock name and command of a neighbour. */
export const NEIGHBOUR_PREFIX = 'neighbour/';

/** Returns true for a neighbour, and for a client that the lab adds to check the recovery. */
export function isNeighbour(client: string): boolean {
  return /^(n\d+|pump|reader\d*)$/.test(client);
}

/** Returns a function that returns true once the neighbours must stop. */
export function isOver(t: Pick<Tester<RecoveryOptions, unknown>, 'now' | 'params'>): () => boolean {
  return () => t.now() >= (t.params.recoverAtMs ?? Infinity);
}

/** The phases of a recipe. They are short, because a property runs a hundred clusters. */
export const PHASES: Phases = {
  warmUpMs: 800,
  chaosMs: 2200,
  convergeMs: 30_000,
  safetyOnly: false,
};

/** The time at which the faults of a recipe end, in ms. */
export const RECIPE_MS: number = PHASES.warmUpMs + PHASES.chaosMs;

/** The options that decide which nodes a cluster has. */
export interface ClusterSize extends NeighbourOptions {
  readonly servers?: number | undefined;
  readonly controllers?: number | undefined;
}

/** Describes how `clustersFor` varies a lab's cluster. */
export interface ClusterRecipe<P = ClusterSize> {
  /** The values of each drawn option. Shrinking removes the options in this order. */
  readonly choices: Readonly<Record<string, readonly unknown[]>>;
  /**
   * Draws the faults and the neighbours. It may draw more neighbours than the cluster has, so that
   * the others act as before when shrinking removes one.
   */
  draw(stream: DrawStream, params: P): Pick<Decisions, 'faults' | 'clients'>;
}

/** One in this many clusters that run Raft loses its leaders, and has none of the other chaos. */
const CLUSTERS_PER_LOST_LEADERS = 4;

/** Returns a chaos plan, or sometimes one whose servers restart whenever their leader is lost. */
export function orLostLeaders(
  stream: DrawStream,
  chaos: Partial<Decisions>,
  cluster: LedCluster,
): Partial<Decisions> {
  const isChosen = stream('loses leaders').chance(1, CLUSTERS_PER_LOST_LEADERS);
  return isChosen ? withLostLeaders(stream, PHASES, chaos, cluster) : chaos;
}

/**
 * Renames the clients `c0`, `c1`, ... of a chaos plan to `n0`, `n1`, ..., and replaces its
 * selectors with the names of roles.
 * @param roleOf returns the role for a selector that has another name
 */
export function asNeighbours(
  { faults = [], clients = [] }: Partial<Decisions>,
  roleOf: (selector: string) => string = (selector) => selector,
): Pick<Decisions, 'faults' | 'clients'> {
  const renamed = (name: string): string => name.replace(/^c(?=\d+$)/, 'n');
  const revive = (_field: string, value: string | { readonly select?: string }): unknown => {
    if (typeof value === 'string') return renamed(value);
    return value.select === undefined ? value : roleOf(value.select);
  };
  return {
    faults: JSON.parse(JSON.stringify(faults), revive) as FaultAction[],
    clients: clients.map((client): ClientPlan => ({ ...client, id: renamed(client.id) })),
  };
}

/** Returns false for a server, neighbour or controller whose number is too high for a cluster. */
export function hasNode(size: ClusterSize, node: string): boolean {
  const { servers = 3, neighbours = 0, controllers = 0 } = size;
  const counts = { s: servers, w: servers, n: neighbours, ctrl: controllers };
  const [, prefix, index] = /^(?:g\d+\.)?(s|w|n|ctrl)(\d+)$/.exec(node) ?? [];
  return prefix === undefined || Number(index) < counts[prefix as keyof typeof counts];
}

/** Returns true if a cluster has all nodes that a fault of a recipe names. */
export function hasTargets(size: ClusterSize, fault: Parameters<typeof targetsOf>[0]): boolean {
  return targetsOf(fault).every(({ target }) =>
    [target].flat().every((node) => typeof node !== 'string' || hasNode(size, node)),
  );
}

/**
 * Says what a run's neighbours have done, and whether the test has changed one of their keys with
 * an added operation. Returns undefined if the run has no neighbours.
 */
export function describeNeighbours({ t, neighbourChanges, effects }: Session): string | undefined {
  const { plan, history } = t;
  if (plan.clients.length === 0) return undefined;
  const operations = history.lines
    .filter(({ client, status }) => isNeighbour(client) && status !== 'failed')
    .map(({ input }) => (input as { readonly op: string }).op);
  const work = [...Map.groupBy(operations, (op) => op)].map(
    ([op, { length }]) => `${length} ${op}${length === 1 ? '' : 's'}`,
  );
  const changes = neighbourChanges?.count ?? 0;
  if (changes > 0) work.push(`${changes} change${changes === 1 ? '' : 's'} of the configuration`);
  const names = plan.clients.map(({ id }) => id).join(', ');
  const calls = work.join(', ') || 'no calls';
  const made = `Beside the test, the lab's own clients (${names}) made ${calls}.`;
  const change = effects?.().firstChange(
    (key, client) => key.includes(NEIGHBOUR_PREFIX) && !isNeighbour(client),
  );
  if (change === undefined) return made;
  const { client, call, key } = change;
  return `${made} ${client}'s ${call} changed their key ${JSON.stringify(key)}.`;
}
