/** Declares the cluster of lab 1, for its chaos scenarios and for `withCluster`. */
import type { ClusterDeclaration } from '../../framework/definitions/define/cluster.ts';
import { toleranceOf } from '../clusters.ts';
import { workerIds } from './cluster.ts';

/** The course's limit for a job, in ms. */
export const JOB_LIMIT_MS = 120_000;

/** A task of lab 1 may time out this many times in a row before its job counts as stalled. */
const EXPIRIES = 10;

/**
 * The servers are the workers, and a job needs only one of them.
 * @param size the parameter for the number of workers
 * @param taskMs returns the time after which a task has ended or timed out, if that can be long
 */
export function jobCluster<Size extends string, P extends Readonly<Record<Size, number>>>(
  size: Size,
  taskMs: (params: P) => number = () => 0,
): ClusterDeclaration<P> {
  const servers = (params: P): string[] => workerIds(params[size]);
  const limitMs = (params: P): number => Math.max(JOB_LIMIT_MS, EXPIRIES * taskMs(params));
  return {
    size,
    servers,
    isClient: () => false,
    ownDisksParam: 'intermediate=local',
    mayOmitTimeouts: () => true,
    tolerance: (params) => toleranceOf(limitMs(params), [servers(params)], (all) => all - 1),
  };
}
