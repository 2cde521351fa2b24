/** Clients drive their transactions themselves. */
import type { Env } from '../../sim/index.ts';
import { retryUntilReply } from '../parts/retry.ts';
import { checkSteps, type Step } from '../parts/transaction.ts';
import type { Prepared } from './range.ts';
import type { ChardonnayRules, Layout, LockReply } from './server.ts';
import type { Decision } from './services.ts';

type Done = (values: readonly number[]) => void;

/** One try of a transaction. */
interface Attempt {
  readonly tx: string;
  readonly steps: readonly Step[];
  readonly done: Done;
  /** How many tries before it were aborted. */
  readonly aborts: number;
  /** What the keys hold, as the locks come. */
  readonly found: Map<string, number>;
  /** By range, the leader that has granted the locks. */
  readonly holders: Map<string, string>;
  isOver: boolean;
}

export class ChardonnayClient {
  private readonly env: Env;
  private readonly layout: Layout;
  private readonly rules: ChardonnayRules;
  private attempts = 0;
  /** By range; the node that has answered last comes first. */
  private readonly nodes = new Map<string, readonly string[]>();

  constructor(env: Env, layout: Layout, rules: ChardonnayRules) {
    this.env = env;
    this.layout = layout;
    this.rules = rules;
  }

  /**
   * Carry out all steps, or none, as often as it takes.
   * @param isPrefetched run it dry before (step 1)
   * @throws RangeError if that is no transaction; then no server has heard of it
   */
  transact(steps: readonly Step[], done: Done, isPrefetched: boolean = true): void {
    checkSteps(steps);
    if (steps.every(({ add }) => add === undefined)) return this.readUpToDate(steps, done);
    const begin = (): void => this.begin(steps, done);
    if (isPrefetched) this.readSnapshot(keysOf(steps), begin);
    else begin();
  }

  // --- without locks (steps 8 and 9) ------------------------------------------------------------

  /** All that was finished before the present epoch. Ranges have it in their caches then. */
  readSnapshot(keys: readonly string[], done: (values: number[], epoch: number) => void): void {
    this.readEpoch((now) => this.readAt(now - 1, keys, (values) => done(values, now - 1)));
  }

  /** All that is finished now: nothing more comes into this epoch once the next one has begun. */
  private readUpToDate(steps: readonly Step[], done: Done): void {
    this.readEpoch((epoch) => {
      const wait = (now: number): void => {
        if (now < this.rules.settledBy(epoch)) {
          this.env.setTimer(3, () => this.readEpoch(wait));
          return;
        }
        const keys = keysOf(steps);
        this.readAt(epoch, keys, (values) => {
          done(steps.map(({ key }) => values[keys.indexOf(key)]!));
        });
      };
      wait(epoch);
    });
  }

  private readAt(epoch: number, keys: readonly string[], done: (values: number[]) => void): void {
    const found = new Map<string, number>();
    for (const range of new Set(keys.map(this.layout.rangeOf))) {
      const own = keys.filter((key) => this.layout.rangeOf(key) === range);
      this.ask(range, 'snapshot', { epoch, keys: own }, (values: readonly number[]) => {
        for (const [i, key] of own.entries()) found.set(key, values[i]!);
        if (keys.every((key) => found.has(key))) done(keys.map((key) => found.get(key)!));
      });
    }
  }

  private readEpoch(done: (epoch: number) => void): void {
    const { epochs, repeatMs } = this.layout;
    retryUntilReply(this.env, epochs, 'ask', { op: 'read' }, done, { repeatMs });
  }

  // --- under locks (steps 2 to 5) ---------------------------------------------------------------

  private begin(steps: readonly Step[], done: Done, aborts: number = 0): void {
    const { id, incarnation } = this.env;
    const tx = `${id}.${incarnation}.${this.attempts++}`;
    const [found, holders] = [new Map<string, number>(), new Map<string, string>()];
    const attempt: Attempt = { tx, steps, done, aborts, found, holders, isOver: false };
    const keys = this.rules.order(keysOf(steps));
    if (!this.rules.readsEpochFirst()) this.lock(attempt, keys, () => this.atEpoch(attempt));
    else this.readEpoch((epoch) => this.lock(attempt, keys, () => this.prepare(attempt, epoch)));
  }

  /** Step 2: one after the other, in the same order for all, so that nobody waits in a circle. */
  private lock(attempt: Attempt, [key, ...others]: readonly string[], done: () => void): void {
    if (key === undefined) {
      this.env.point('client:locked');
      return done();
    }
    const { tx, steps, found, holders } = attempt;
    const range = this.layout.rangeOf(key);
    const request = { tx, key, mode: modeOf(steps, key) };
    const take = (reply: LockReply): void => {
      if (reply === 'LOST') return this.decide(attempt, 'ABORTED');
      holders.set(range, reply.holder);
      found.set(key, reply.value);
      this.lock(attempt, others, done);
    };
    this.ask(range, 'lock', request, take, () => attempt.isOver);
  }

  /** Step 3: all locks are there, so that whoever gets one of them later has a later epoch. */
  private atEpoch(attempt: Attempt): void {
    this.readEpoch((epoch) => {
      this.env.point('client:epoch-read');
      this.prepare(attempt, epoch);
    });
  }

  /** Step 4. */
  private prepare(attempt: Attempt, epoch: number): void {
    const { env, layout } = this;
    const { tx, steps, holders } = attempt;
    const after = new Map(attempt.found);
    for (const { key, add = 0 } of steps) after.set(key, after.get(key)! + add);
    let missing = holders.size;
    for (const [range, holder] of holders) {
      const keys = keysOf(steps).filter((key) => layout.rangeOf(key) === range);
      const locks = keys.map((key) => [key, modeOf(steps, key)] as const);
      const written = locks.filter(([, mode]) => mode === 'exclusive');
      const writes = written.map(([key]) => [key, after.get(key)!] as const);
      const prepared: Prepared = { tx, epoch, locks, writes };
      const take = (isPrepared: boolean): void => {
        if (attempt.isOver) return;
        if (missing === holders.size) env.point('client:after-one-prepare');
        if (!isPrepared) this.decide(attempt, 'ABORTED');
        else if (--missing === 0) this.decide(attempt, 'COMMITTED');
      };
      this.ask(range, 'prepare', { holder, prepared }, take, () => attempt.isOver);
    }
  }

  /** Step 5: the store has the last word. */
  private decide(attempt: Attempt, wanted: Decision): void {
    const { env, layout } = this;
    const { tx, steps, holders, found, done, aborts } = attempt;
    if (attempt.isOver) return;
    attempt.isOver = true;
    const take = (decision: Decision): void => {
      env.point('client:decided');
      for (const range of holders.keys()) {
        for (const node of layout.ranges[range]!) {
          env.send(node, 'decision', { tx, decision });
          if (decision === 'ABORTED') env.send(node, 'release', { tx });
        }
      }
      if (decision === 'COMMITTED') done(valuesOf(steps, found));
      else env.setTimer(this.pauseMs(aborts), () => this.begin(steps, done, aborts + 1));
    };
    const { stores, repeatMs } = layout;
    retryUntilReply(env, stores, 'ask', { tx, decision: wanted }, take, { repeatMs });
  }

  /**
   * Longer after each abort, to make room. Who waits so long for its last lock that it loses the
   * first one takes the last one in vain, and those behind it wait as long: that would never end.
   * Not doubled: where locks are lost by chance, too, a dozen losses in a row would cost a minute.
   */
  private pauseMs(aborts: number): number {
    return this.env.random.between(1, 10 * (aborts + 1) ** 2);
  }

  private ask<Answer>(
    range: string,
    method: string,
    request: object,
    done: (answer: Answer) => void,
    isOver: () => boolean = () => false,
  ): void {
    const nodes = this.nodes.get(range) ?? this.layout.ranges[range]!;
    const take = (answer: Answer, node: string): void => {
      this.nodes.set(range, [node, ...nodes.filter((other) => other !== node)]);
      done(answer);
    };
    retryUntilReply(this.env, nodes, method, request, take, {
      repeatMs: this.layout.repeatMs,
      isOver,
    });
  }
}

function keysOf(steps: readonly Step[]): string[] {
  return [...new Set(steps.map(({ key }) => key))];
}

function modeOf(steps: readonly Step[], key: string): 'exclusive' | 'shared' {
  return steps.some((step) => step.key === key && step.add !== undefined) ? 'exclusive' : 'shared';
}

/** What each step has found, those before it included. */
function valuesOf(steps: readonly Step[], found: ReadonlyMap<string, number>): number[] {
  const now = new Map(found);
  return steps.map(({ key, add = 0 }) => {
    const value = now.get(key)!;
    now.set(key, value + add);
    return value;
  });
}
