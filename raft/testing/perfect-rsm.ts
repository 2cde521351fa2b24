import { type Env, pack } from '../../sim/index.ts';
import type { NodeEnv } from '../../sim/machine/incarnation-env.ts';
import { synchronous } from '../factory.ts';
import type { MakeRsm, Rsm, RsmHost, StateMachine, SubmitResult } from '../rsm/contract.ts';
import { Replica } from '../rsm/replica.ts';

/**
 * An ideal replacement for Raft and the replicated state machine, for testing services and for
 * measuring how much of their cost is consensus. Every server accepts requests, and all servers
 * apply them in the same order after a fixed delay. Nodes do not exchange messages. The log is
 * stored outside them and survives their crashes.
 *
 * The result can be reused, because it keeps a separate log for each run and each list of peers.
 * @param latencyMs the ms from a request to its result, and the maximum further delay until other
 * servers apply it
 * @throws RangeError if `latencyMs` is not positive
 */
export function perfectRsm(latencyMs: number): MakeRsm {
  // With zero latency, the servers would poll the log forever without time advancing.
  if (!(latencyMs > 0))
    throw new RangeError(`perfectRsm: latencyMs must be positive, got ${latencyMs}`);
  const logsByWorld = new WeakMap<object, Map<string, unknown[]>>();
  const logOf = (world: object, cluster: string): unknown[] => {
    if (!logsByWorld.has(world)) logsByWorld.set(world, new Map());
    const logs = logsByWorld.get(world)!;
    if (!logs.has(cluster)) logs.set(cluster, []);
    return logs.get(cluster)!;
  };
  const make: MakeRsm = (env: Env, { me, peers }: RsmHost, machine: StateMachine): Rsm => {
    const log = logOf((env as NodeEnv)['self'].kernel, peers.map(({ id }) => id).join());
    const replica = new Replica(env.id, machine);
    /** Applies all new log entries, and returns the result of the last one. */
    const catchUp = (): unknown => {
      let result: unknown;
      while (replica.lastApplied < log.length) {
        result = replica.carryOut(replica.lastApplied + 1, log[replica.lastApplied]);
      }
      return result;
    };
    const watch = (): void => {
      catchUp();
      env.setTimer(latencyMs, watch);
    };
    const propose = (request: unknown, done: (result: SubmitResult) => void): void => {
      // Copy the request, as Raft's log would.
      const { value } = pack(request);
      env.setTimer(latencyMs, () => {
        const index = log.push(value);
        done({ err: 'OK', result: catchUp(), index });
      });
    };
    watch();
    return {
      submit: (request) => new Promise((resolve) => propose(request, resolve)),
      propose,
      readAt: (index, question, done) => replica.readAt(index, question, done),
      getState: () => ({ term: 1, isLeader: true, leader: me }),
      handlers: {},
    };
  };
  return synchronous(make);
}
