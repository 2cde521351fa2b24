import type { Layers } from './scenario.ts';
import type { KnownBug } from './known-bug.ts';

/**
 * The code under test. It may replace any of a scenario's layers, which are the scenario's
 * replaceable components.
 */
export interface Implementation {
  /** The path of the user's file, or the ID of a known bug. */
  readonly name: string;
  /**
   * True if the code needs much wall-clock time per simulator event. Runs of such code are stopped
   * after fewer events.
   */
  readonly isSlow?: boolean | undefined;
  /** True if the code is the reference implementation with a known bug. */
  readonly isKnownBug?: boolean | undefined;
  /** True if the code is the labs of the running clone, loaded again for each incarnation. */
  readonly isClonesLabs?: boolean | undefined;
  /** Returns the paths of the code's source files, if it was loaded from files. */
  readonly files?: (() => readonly string[]) | undefined;
  /** Evaluates the code with fresh module state. Called once per incarnation of each node. */
  evaluate(): Layers;
}

/** The reference implementation. It replaces none of the scenario's own components. */
export const ours: Implementation = { name: 'ours', evaluate: () => ({}) };

/** Returns the reference implementation, with the known bug enabled if one is given. */
export function withBug(bug: KnownBug | undefined): Implementation {
  if (bug === undefined) return ours;
  const { id, layers = {} } = bug;
  return { name: id, isKnownBug: true, evaluate: () => layers };
}

/** A run with more events than this is assumed never to end. */
const MAX_EVENTS = 20_000_000;
/**
 * The event limit for an implementation that sets `isSlow`. It stops an endless run after minutes
 * instead of an hour, and is still many times what a correct solution of any lab needs. If a run's
 * virtual time limit in ms times `MAX_SLOW_EVENTS_PER_MS` is higher, that product is the limit.
 */
const MAX_SLOW_EVENTS = 2_000_000;
const MAX_SLOW_EVENTS_PER_MS = 2;

/**
 * Returns the number of events after which a run is stopped.
 * @param maxSimMs the run's limit of virtual time
 */
export function eventLimit({ isSlow = false }: Implementation, maxSimMs: number): number {
  if (!isSlow) return MAX_EVENTS;
  return Math.min(MAX_EVENTS, Math.max(MAX_SLOW_EVENTS, MAX_SLOW_EVENTS_PER_MS * maxSimMs));
}
