/** The interface to Raft's invariants, which the scenarios of lab 3 implement. */
import type { Tester } from '../../../../framework/definitions/define/tester.ts';
import type { RaftView } from '../../../../raft/index.ts';
import type { World } from '../../../../sim/index.ts';

/** Creates the checker of Raft's invariants for a cluster. */
export type WatchInvariants = (t: WatchHost, ids: readonly string[]) => InvariantWatch;

/** The services that the checker needs from a run. */
interface WatchHost extends Pick<
  Tester<unknown, unknown>,
  'expect' | 'count' | 'probe' | 'reveal'
> {
  /** If this is missing, ignored advice is dropped. */
  readonly advise?: Tester<unknown, unknown>['advise'];
  readonly world: Pick<World, 'now' | 'observe' | 'show'> & {
    readonly events?: number;
    machine(id: string): {
      readonly currentIncarnation: object | undefined;
      /** The node's clock. Undefined if it always shows the virtual time. */
      readonly clock?: { elapsed(trueUs: number): number };
    };
  };
}

export interface InvariantWatch {
  /** True while the invariant checker still checks the servers' logs. */
  readonly checksLog: boolean;
  began(id: string, view: RaftView): void;
  /** Reports a message that a server has sent (`isOwn`) or received. A request has no `reply`. */
  onMessage(
    id: string,
    message: { method: string; args: unknown; reply: unknown; isOwn: boolean },
  ): void;
}
