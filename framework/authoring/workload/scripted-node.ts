import type { Env } from '../../../sim/index.ts';
import type { Tester } from '../../definitions/define/tester.ts';

/** A node that only hosts an object, such as a clerk, whose methods a scripted scenario calls. */
export class ScriptedNode<Own> {
  readonly id: string;
  private readonly t: Pick<Tester<unknown, unknown>, 'ask'>;
  private env: Env | undefined = undefined;
  private own: Own | undefined = undefined;
  /** The calls that a random schedule has put before the node's start. */
  private readonly early: (() => void)[] = [];

  constructor(
    t: Pick<Tester<unknown, unknown>, 'addNode' | 'ask'>,
    id: string,
    make: (env: Env) => Own,
  ) {
    this.t = t;
    this.id = id;
    t.addNode(id, (env) => {
      this.env = env;
      this.own = make(env);
      for (const start of this.early.splice(0)) start();
    });
  }

  /** Runs `call` in an event of the node. No fault may crash the node. */
  async ask<T>(call: (own: Own) => Promise<T>): Promise<T> {
    const answer = await this.t.ask<{ readonly value: T }>(this.id, (done) => {
      const start = (): void =>
        void call(this.own!).then(
          (value) => done({ value }),
          // Rethrow the error in a task of the node, so that the run fails at once. An unhandled
          // rejection would be noticed only later, possibly after a check has failed because of the
          // missing result.
          (error: unknown) => {
            this.env!.spawn('asked', () => {
              throw error;
            });
          },
        );
      if (this.env === undefined) this.early.push(start);
      else start();
    });
    return answer!.value;
  }
}
