/**
 * The chunk cache that all workers of an availability zone share: its servers, and the client that
 * erasure-codes chunks across them.
 */
import { type Env, hashString } from '../../sim/index.ts';
import type { LambdaConfig, Stripe } from './contract.ts';

/**
 * An erasure code, given as the numbers of data and parity stripes per chunk. The parity stripe is
 * the XOR of the data stripes.
 */
export interface Code {
  readonly data: number;
  readonly parity: 0 | 1;
}

export type ZoneConfig = Pick<LambdaConfig, 'caches' | 'cacheTimeoutMs'>;

export const FOUR_OF_FIVE: Code = { data: 4, parity: 1 };

/**
 * Runs a cache server. It keeps stripes in memory, and loses them when it crashes.
 * @param onAdded called with the key of each stripe that was not already in memory
 */
export function serveStripes(env: Env, onAdded?: (key: string) => void): void {
  const stripes = new Map<string, Stripe>();
  env.receive({
    putStripe({ key, stripe }: { key: string; stripe: Stripe }) {
      if (!stripes.has(key)) onAdded?.(key);
      stripes.set(key, stripe);
      env.show({ stripes: stripes.size });
    },
  });
  env.serve({ getStripe: ({ key }: { key: string }) => ({ stripe: stripes.get(key) }) });
}

function xor(stripes: readonly Stripe[]): Stripe {
  return stripes.reduce((sum, stripe) => sum.map((byte, i) => byte ^ stripe[i]!));
}

/** Splits a ciphertext, whose length must be a multiple of `data`, into stripes. */
export function encode(sealed: string, { data, parity }: Code): Stripe[] {
  const length = sealed.length / data;
  const stripes = Array.from({ length: data }, (_, n) =>
    Array.from({ length }, (_, i) => sealed.charCodeAt(n * length + i)),
  );
  return parity === 0 ? stripes : [...stripes, xor(stripes)];
}

/** Restores a ciphertext from at least `data` of its stripes. */
export function decode(stripes: readonly (Stripe | undefined)[], { data }: Code): string {
  let sealed = '';
  for (let i = 0; i < data; i++) {
    sealed += String.fromCharCode(
      ...(stripes[i] ?? xor(stripes.filter((one) => one !== undefined))),
    );
  }
  return sealed;
}

export class Zone {
  protected readonly code: Code;
  private readonly env: Env;
  private readonly config: ZoneConfig;
  private readonly placements = new Map<string, readonly string[]>();

  constructor(env: Env, config: ZoneConfig, code: Code) {
    this.env = env;
    this.config = config;
    this.code = code;
  }

  put(name: string, sealed: string): void {
    const servers = this.serversOf(name);
    for (const [i, stripe] of encode(sealed, this.code).entries()) {
      this.env.send(servers[i]!, 'putStripe', { key: `${name}/${i}`, stripe });
    }
  }

  /**
   * Reads a chunk by requesting all of its stripes at once. `done` receives the ciphertext, or
   * undefined if too few stripes arrive in time.
   */
  get(name: string, done: (sealed: string | undefined) => void): void {
    const servers = this.serversOf(name);
    const stripes: (Stripe | undefined)[] = [];
    const options = { timeoutMs: this.config.cacheTimeoutMs };
    let [found, missing, isDone] = [0, 0, false];
    for (const [i, server] of servers.entries()) {
      const onReply = (reply: unknown): void => {
        if (isDone) return;
        stripes[i] = (reply as { stripe?: Stripe } | undefined)?.stripe;
        if (stripes[i] === undefined) missing++;
        else found++;
        isDone = this.isDecided(found, missing);
        if (isDone) done(found >= this.code.data ? decode(stripes, this.code) : undefined);
      };
      this.env.request(server, 'getStripe', { key: `${name}/${i}` }, onReply, options);
    }
  }

  /**
   * Returns true if a chunk read can finish: either enough stripes were found to decode the chunk,
   * or too many are missing.
   */
  protected isDecided(found: number, missing: number): boolean {
    return found >= this.code.data || missing > this.code.parity;
  }

  /** Chooses a server for each stripe by rendezvous hashing, a form of consistent hashing. */
  private serversOf(name: string): readonly string[] {
    let servers = this.placements.get(name);
    if (servers === undefined) {
      const weightOf = (server: string): number => hashString(`${server} ${name}`);
      const ranked = this.config.caches.toSorted((a, b) => weightOf(a) - weightOf(b));
      servers = ranked.slice(0, this.code.data + this.code.parity);
      this.placements.set(name, servers);
    }
    return servers;
  }
}
