import type { Tester } from '../../../framework/definitions/define/tester.ts';
import type { StateMachine, SubmitResult } from '../../../raft/index.ts';
import type { ScriptedRaft } from './scripted-raft.ts';
import { valueText } from '../../../framework/common/value-text.ts';

/** The time within which a server that is not the leader must return from `submit`, in ms. */
export const RETURN_MS = 1000;

/** A request with a number is unique. All requests without one are equal. */
export interface Request {
  readonly number?: number;
}

export interface Call {
  readonly node: string;
  readonly request: Request;
  readonly event: number;
  readonly wasLeader: boolean;
  readonly term: number;
  /** The length of the server's log when the call started. Its entry gets a higher index. */
  readonly logLength: number;
  /** When the server was first seen not to lead during the call, in ms. Reset if it leads again. */
  followsSinceMs?: number | undefined;
}

/** Checks each result of `submit` against the promise that the handout attaches to it. */
export class SubmitObserver {
  readonly pending: Set<Call> = new Set();
  private readonly t: Tester<unknown, unknown>;
  private readonly raft: ScriptedRaft;
  /** For each unique request, how many requests had been executed before it. */
  private readonly positions = new Map<number, number>();
  /** For each unique request that must never be executed, who said so, and in which event. */
  private readonly rejections = new Map<number, { node: string; event: number }>();

  constructor(t: Tester<unknown, unknown>, raft: ScriptedRaft) {
    this.t = t;
    this.raft = raft;
  }

  /** Returns a state machine that counts its requests. The result of each is the new count. */
  machine(node: string): StateMachine {
    let count = 0;
    return {
      doOp: (request) => {
        this.executed(node, request as Request, count);
        return { count: ++count };
      },
      snapshot: () => String(count),
      restore: (snapshot) => void (count = Number(snapshot)),
    };
  }

  returned(call: Call, result: SubmitResult): void {
    const { t, positions } = this;
    const { node, request } = call;
    const { number } = request;
    this.pending.delete(call);
    t.count(result.err === 'OK' ? 'requests' : result.isMaybe ? 'uncertain' : 'rejected');
    if (result.err !== 'OK') {
      if (result.isMaybe || number === undefined) return;
      this.rejections.set(number, { node, event: t.world.events });
      if (positions.has(number)) this.expectNotRejected(number);
      return;
    }
    const { index } = result;
    const { count = 0 } = (result.result ?? {}) as { readonly count?: number };
    const isNew = (this.raft.committed[index - 1]?.event ?? -1) >= call.event;
    const isOwn = isNew && (number === undefined || positions.get(number) === count - 1);
    t.expect('a request returns the result of its own log entry', isOwn, () => ({
      kind: isNew ? 'the result of another request' : 'the index of no new committed entry',
      subject: { node, index, number: number ?? [], layer: 'service' },
      message:
        `submit on ${node} returned OK with index ${index}, but ` +
        (isNew
          ? `its result ${valueText(result.result)} is not what doOp returned for its request`
          : 'no entry that was started during this call is committed at that index'),
    }));
  }

  /** Fails the run if a call is still pending long after its server has learned that it follows. */
  expectFollowersReturn(mayWaitForIndex: boolean): void {
    const { t, raft } = this;
    for (const call of this.pending) {
      const { node } = call;
      const { isLeader } = raft.servers.find(({ id }) => id === node)!;
      call.followsSinceMs = isLeader ? undefined : (call.followsSinceMs ?? t.now());
      const isInTime = t.now() - (call.followsSinceMs ?? Infinity) <= RETURN_MS;
      const problem = (state: string) => () => ({
        kind: 'submit is pending on a follower',
        subject: { node, event: call.event },
        message: `submit on ${node} was still pending ${RETURN_MS} ms after ${state}`,
      });
      if (!call.wasLeader) {
        const state = 'it was called, although the server was not the leader';
        t.expectInTime(
          'a server that is not the leader rejects a request',
          isInTime,
          problem(state),
        );
      } else if (!mayWaitForIndex) {
        const state = "Raft's getState() had stopped returning isLeader: true";
        t.expectInTime(
          'a deposed leader returns from its pending requests',
          isInTime,
          problem(state),
        );
      }
    }
  }

  private executed(node: string, { number }: Request, position: number): void {
    if (number === undefined) return;
    const first = this.positions.get(number) ?? position;
    this.positions.set(number, first);
    this.t.expect('every server executes each request once', first === position, () => ({
      kind: 'a request is executed at two positions',
      subject: { node, number },
      message:
        `${node} executed request ${number} after ${position} other requests, but that request ` +
        `had already been executed after ${first}`,
    }));
    this.expectNotRejected(number);
  }

  private expectNotRejected(number: number): void {
    const rejection = this.rejections.get(number);
    const holds = rejection === undefined;
    this.t.expect('a request that was reported as rejected is never applied', holds, () => ({
      kind: 'a request is executed despite isMaybe: false',
      subject: { ...rejection, number },
      message:
        `submit on ${rejection?.node} returned ErrWrongLeader with isMaybe: false for request ` +
        `${number}, but that request was committed and executed`,
    }));
  }
}
