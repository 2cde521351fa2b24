import type { z } from 'zod';
import type { Env } from '../../../sim/index.ts';
import type { Hint } from '../../pack/pack.ts';
import type { ClientPlan, Intent } from '../../definitions/define/plan.ts';
import type { DrawStream } from '../../definitions/define/scenario.ts';
import type { Tester } from '../../definitions/define/tester.ts';
import type { Check } from '../../definitions/define/check.ts';
import { type ReplaceableInputs, SAME_VALUE } from './awkward-inputs.ts';

/** One schema per parameter. Each schema has a default and a description. */
export type ParamFields<P> = { readonly [Name in keyof P]: z.ZodType<P[Name]> };

/** The requirements that a scenario's fault schedule places on the clients. */
export interface ClientNeeds {
  /** Some clients must stay active for about this long, in ms. Default: no minimum. */
  readonly spanMs?: number | undefined;
  /**
   * If true, the first client only reads. It can then keep querying a stale server during a
   * partition, where a write would block. A workload without reads ignores this. Default: false.
   */
  readonly hasReader?: boolean | undefined;
  /**
   * The number of that reader's operations, which are spread over `spanMs`. A workload may ignore
   * this. Default: as many as any other client has.
   */
  readonly reads?: number | undefined;
}

/**
 * The client side of a test: which operations the clients perform, and how their results are
 * checked. A workload knows nothing about the servers, so any system that provides a `Client` can
 * use it.
 */
export interface Workload<P, Client> {
  /** The parameters that the workload adds to every scenario, such as the number of clients. */
  readonly params: ParamFields<P>;
  /** Checks on the recorded history. They apply to every implementation. */
  readonly checks: readonly Check[];
  /** Hints that `grade` prints when one of the checks fails. Default: none. */
  readonly hints?: readonly Hint[] | undefined;
  /** Draws the clients of a plan, named `c0`, `c1`, ..., with their operations. */
  drawClients(stream: DrawStream, params: P, needs?: ClientNeeds): ClientPlan[];
  /**
   * Returns a variant of a drawn operation that uses the same value or name as other operations, as
   * far as the checks can still decide. `index` is its position among the operations of `client`.
   * Only the adverse load of a system calls this. Default: operations stay as they were drawn.
   */
  readonly repeat?: ((intent: Intent, client: ClientPlan, index: number) => Intent) | undefined;
  /** Returns the names that a run with awkward inputs may replace. Default: none. */
  inputs?(params: P): ReplaceableInputs;
  /** Adds a node that performs one client's planned operations and records them. */
  addClient(t: Tester<P, unknown>, client: ClientPlan, connect: (env: Env) => Client): void;
  /**
   * Reads the final state through a new client, so that a lost write appears in the history even if
   * no planned operation would have read it. It is called after all other clients have finished.
   */
  audit(t: Tester<P, unknown>, connect: (env: Env) => Client): Promise<void>;
  /** Returns lower bounds on the activity counters of a run in which all clients finish. */
  minimumActivity(params: P): Readonly<Record<string, number>>;
}

/** Returns a {@link Workload.repeat} that gives all operations of these kinds the same `value`. */
export function withSameValue(...ops: readonly string[]): (intent: Intent) => Intent {
  return (intent) => (ops.includes(intent.op) ? { ...intent, value: SAME_VALUE } : intent);
}

/** The parameters of a workload in which each client performs a fixed number of operations. */
export interface ClientLoad {
  readonly clients: number;
  readonly keys: number;
  /** The number of operations per client. */
  readonly operations: number;
  /** The longest pause between two operations, in ms. */
  readonly thinkMs: number;
}

/**
 * Returns the load of the client with this index. For clients with an even index, `thinkMs` is
 * raised if necessary, so that their operations are spread over `spanMs`. Clients with an odd index
 * keep `thinkMs`, because races occur only if operations are close together.
 */
export function loadOfClient(
  load: ClientLoad,
  index: number,
  { spanMs = 0 }: ClientNeeds = {},
): ClientLoad {
  if (index % 2 === 1) return load;
  // Pauses are uniform, so their mean is half of `thinkMs`.
  return { ...load, thinkMs: Math.max(load.thinkMs, Math.ceil((2 * spanMs) / load.operations)) };
}

/** Returns the load of the client that only reads. */
export function loadOfReader(load: ClientLoad, needs: ClientNeeds): ClientLoad {
  const { reads } = needs;
  return loadOfClient(
    reads === undefined ? load : { ...load, operations: reads, thinkMs: 0 },
    0,
    needs,
  );
}
