import type { Env, Peer } from '../sim/index.ts';
import type { Apply, ApplyMessage, Persister } from './contract.ts';
import type { Changes } from './core/effects.ts';
import type { Durable } from './core/state.ts';
import type { PortTimes } from './factory.ts';
import { diskStorage } from './storage/disk-storage.ts';
import { persisterStorage } from './storage/persister-storage.ts';
import type { Storage } from './storage/storage.ts';

/**
 * The functions through which a Raft server uses its disk, the network, its clock and its service.
 */
export interface Ports {
  /** Persists a step's changes. None of its effects may be visible before `done` is called. */
  persist(
    env: Env,
    storage: Storage,
    changes: Changes,
    whole: () => Durable,
    done: () => void,
  ): void;
  /** Creates the storage for a server that uses the labs' persister. */
  storage(persister: Persister, env?: Env): Storage;
  /** Creates the storage for a server that writes directly to its disk. */
  storageOnDisk(env: Env): Storage;
  /** Sends a request. `done` receives the reply, or undefined if the call failed. */
  call(env: Env, peer: Peer, method: string, args: unknown, done: (reply: never) => void): void;
  /** Delivers a message to the service. */
  apply(env: Env, apply: Apply, message: ApplyMessage): void;
  /** Draws an election timeout in ms. Called each time the timer restarts (§5.2). */
  electionTimeoutMs(env: Env): number;
  /** Reads the clock that the election timer uses, in ms. */
  elapsedMs(env: Env): number;
  /** Returns how long to sleep before checking the election deadline, given the ms that remain. */
  napMs(leftMs: number): number;
  /** How often a leader sends heartbeats, in ms. */
  readonly heartbeatMs: number;
}

/**
 * Range of election timeouts, in ms. The minimum spans several heartbeats, so one lost heartbeat is
 * harmless. The range is wide enough that one server usually times out well before the others
 * (§5.2, §9.3).
 */
export const ELECTION_TIMEOUT_MS = [400, 800] as const;

export function timeoutsBetween(rangeMs: readonly [number, number]): Ports['electionTimeoutMs'] {
  const draw = ({ random }: Env): number => random.between(...rangeMs);
  return Object.assign(draw, { rangeMs } satisfies PortTimes);
}

export const ports: Ports = {
  persist: (_env, storage, changes, whole, done) => storage.persist(changes, whole, done),
  storage: persisterStorage,
  storageOnDisk: ({ disk }) => diskStorage(disk),
  call: (_env, peer, method, args, done) =>
    peer.request(method, args, done as (reply: unknown) => void),
  apply: (_env, apply, message) => void apply(message),
  electionTimeoutMs: timeoutsBetween(ELECTION_TIMEOUT_MS),
  // Use the monotonic clock, because a clock that is set back must not delay elections.
  elapsedMs: (env) => env.monotonic(),
  // Sleep at least 1 ms. A tiny remaining time could round to zero, and the timer would then fire
  // again and again without virtual time advancing.
  napMs: (leftMs) => Math.max(1, Math.ceil(leftMs)),
  // Ten times per second, the highest rate that the labs allow.
  heartbeatMs: 100,
};
