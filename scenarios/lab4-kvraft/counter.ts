import type { StateMachine } from '../../raft/index.ts';
import type { Tester } from '../../framework/definitions/define/tester.ts';

/**
 * A request to the replicated counter. Tests submit `dec` only to a leader that has no majority, so
 * applying a `dec` is always a bug. `null` changes nothing.
 */
export interface CounterRequest {
  readonly op: 'inc' | 'dec' | 'null';
}

/** The counter service of the course's 4A tests. An `inc` returns the new value. */
export class Counter implements StateMachine {
  value = 0;
  private readonly t: Pick<Tester<unknown, unknown>, 'expect'>;
  private readonly node: string;

  constructor(t: Pick<Tester<unknown, unknown>, 'expect'>, node: string) {
    this.t = t;
    this.node = node;
  }

  doOp(request: unknown): unknown {
    const { op } = request as CounterRequest;
    this.t.expect('a request that only a minority received is not applied', op !== 'dec', () => ({
      kind: `${this.node} carries out a dec`,
      message:
        `${this.node} applied a dec request, which was submitted only to a leader without a ` +
        'majority',
    }));
    if (op === 'inc') this.value++;
    else if (op !== 'null') throw new Error('expected inc, dec or null');
    return op === 'inc' ? { value: this.value } : {};
  }

  snapshot(): string {
    return String(this.value);
  }

  restore(snapshot: string): void {
    this.value = Number(snapshot);
  }
}
