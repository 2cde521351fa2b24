import type { KvClerk, PutArgs, PutOutcome } from '../../kvsrv/index.ts';
import type { Env, Peer } from '../../sim/index.ts';
import type { Tester } from '../../harness/define/tester.ts';

type Judge = Pick<Tester<unknown, unknown>, 'expect' | 'expectWithin' | 'world'>;

/** A clerk that sends more requests than this for one operation within the window is a storm. */
const STORM_REQUESTS = 20;
const STORM_WINDOW_MS = 100;

/**
 * Watches what one clerk sends and is told: an operation may send only so many requests in a short
 * time, and who knows what has become of a put must say so.
 */
export class ClerkGuard {
  private readonly t: Judge;
  private readonly env: Env;
  private sent = 0;
  // Of the present operation, and dropped afterwards.
  /** When its requests were sent. */
  private sentAt: number[] | undefined = undefined;
  /** The last of them to which a server has answered OK. */
  private done: Partial<PutArgs> | undefined = undefined;
  /** The last of them that a server has refused for its version. */
  private refused: Partial<PutArgs> | undefined = undefined;

  constructor(t: Judge, env: Env) {
    this.t = t;
    this.env = env;
  }

  /** The same server, with requests to it watched. */
  peer(server: Peer): Peer {
    return {
      ...server,
      call: (method, args, options) => {
        this.sending();
        const reply = server.call(method, args, options);
        // Before the clerk's own code goes on.
        void reply.then((said) => {
          const { err } = (said ?? {}) as { readonly err?: unknown };
          if (err === 'OK') this.done = args as Partial<PutArgs>;
          if (err === 'ErrVersion' || err === 'ErrNoKey') this.refused = args as Partial<PutArgs>;
        });
        return reply;
      },
    };
  }

  /** The same clerk, which uses such servers. */
  clerk(clerk: KvClerk): KvClerk {
    return {
      get: (key) => this.operation(() => clerk.get(key)),
      put: (key, value, version) => {
        const before = this.sent;
        return this.operation(
          () => clerk.put(key, value, version),
          (outcome) => this.hasPut({ key, value, version }, outcome, this.sent - before),
        );
      },
    };
  }

  private sending(): void {
    const { t, env } = this;
    const sentAt = (this.sentAt ??= []);
    // In world time, since the client's clock may be set back.
    const now = t.world.now();
    sentAt.push(now);
    this.sent++;
    const first = sentAt.at(-STORM_REQUESTS - 1) ?? -Infinity;
    t.expectWithin('no request storm', now - first > STORM_WINDOW_MS, () => {
      const bound = `${STORM_REQUESTS} in ${STORM_WINDOW_MS} ms`;
      return `${env.id} sends more requests for one operation than ${bound}`;
    });
  }

  private async operation<T>(work: () => Promise<T>, judge?: (result: T) => void): Promise<T> {
    const result = await work();
    judge?.(result);
    this.sentAt = undefined;
    this.done = undefined;
    this.refused = undefined;
    return result;
  }

  /** @param sent requests while it lasted, those of other tasks included */
  private hasPut({ key, value, version }: PutArgs, outcome: PutOutcome, sent: number): void {
    const { t, env, done, refused } = this;
    const isThis = (args: Partial<PutArgs> | undefined): boolean =>
      args?.key === key && args.value === value && args.version === version;
    const deniesDone = outcome !== 'OK' && isThis(done);
    const doubtsRefusal = outcome === 'ErrMaybe' && sent <= 1 && isThis(refused);
    t.expect('a clerk says what the server said', !deniesDone && !doubtsRefusal, () =>
      deniesDone
        ? `${env.id} was told that its put of ${key} is done, and says ${outcome}`
        : `${env.id} has sent its put of ${key} once, was refused, and says ErrMaybe`,
    );
  }
}
