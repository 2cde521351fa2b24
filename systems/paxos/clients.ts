/** Clients of the key/value store, and clients that propose single values directly to Paxos. */
import { type Env, firstRequestNumber } from '../../sim/index.ts';
import type { PaxosPeer, Status } from './contract.ts';
import type { Command, StoreService } from './store.ts';

/** A client tries another server after this many ms. */
export const CLIENT_TIMEOUT_MS = 400;
const POLL_MS = 10;

/** A client of the store. Both methods return the key's value before the command. */
export interface StoreClient {
  get(key: string): Promise<string>;
  append(key: string, text: string): Promise<string>;
}

/**
 * Creates a client that sends each command to random servers until one replies. If the last reply
 * has named a leader, the client tries that server first.
 */
export function connectToStore(env: Env, servers: readonly string[]): StoreClient {
  let number = firstRequestNumber(env);
  let leader: string | undefined;
  const ask = async (key: string, text?: string): Promise<string> => {
    const command: Command = { client: env.id, number: number++, key, text };
    const others = servers.filter((server) => server !== leader);
    for (let attempt = 0; ; attempt++) {
      const candidates = attempt === 1 && others.length > 0 ? others : servers;
      const id = attempt === 0 && leader !== undefined ? leader : env.random.pick(candidates);
      const reply = await env.peer<StoreService>(id).call('ask', command, {
        timeoutMs: CLIENT_TIMEOUT_MS,
        backsOff: true,
      });
      if (reply === undefined) continue;
      leader = servers.find((server) => server === reply.leader);
      return reply.value;
    }
  };
  return { get: (key) => ask(key), append: ask };
}

interface PeerService {
  start(proposal: { readonly seq: number; readonly value: string }): void;
  status(instance: { readonly seq: number }): Status;
}

/** Registers RPC handlers through which clients call a peer's `start` and `status`. */
export function servePeer(env: Env, peer: PaxosPeer): void {
  const service: PeerService = {
    start: ({ seq, value }) => peer.start(seq, value),
    status: ({ seq }) => peer.status(seq),
  };
  env.serve({ ...service });
}

/**
 * Sends a proposal to random servers until one replies with the chosen value, and returns that
 * value.
 */
export async function proposeValue(
  env: Env,
  servers: readonly string[],
  seq: number,
  value: string,
): Promise<unknown> {
  for (;;) {
    const server = env.peer<PeerService>(env.random.pick(servers));
    await server.call('start', { seq, value });
    for (let waitedMs = 0; waitedMs < CLIENT_TIMEOUT_MS; waitedMs += POLL_MS) {
      const status = await server.call('status', { seq });
      if (status?.is === 'decided') return status.value;
      await env.sleep(POLL_MS);
    }
  }
}
