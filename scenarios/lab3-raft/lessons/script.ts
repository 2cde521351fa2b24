/** Names and building blocks for the runs of the Raft lessons. */
import type { Intent, Move, RunSpec } from '../../../framework/authoring/index.ts';

export const S1 = 'S1';
export const S2 = 'S2';
export const S3 = 'S3';
export const S4 = 'S4';
export const S5 = 'S5';
export const ANN = 'c0';
export const BOB = 'c1';
export const CY = 'c2';

/** Display names for the clients, and for the servers of labs 3 and 4, which count from 0. */
export const names: Readonly<Record<string, string>> = {
  [ANN]: 'Ann',
  [BOB]: 'Bob',
  [CY]: 'Cy',
  s0: S1,
  s1: S2,
  s2: S3,
  s3: S4,
  s4: S5,
};

export interface Script {
  /** Parameters of `raft/bank`. By default, no election timer expires on its own. */
  readonly params?: RunSpec['params'];
  /** The moments at which an election timer is made to expire. */
  readonly timeouts: readonly (readonly [server: string, atMs: number])[];
  /** The payments of Ann, Bob and Cy, in this order. */
  readonly payments: readonly (readonly Intent[])[];
  readonly moves?: readonly Move[];
}

/** Returns a run of `raft/bank` that follows a script. */
export function scripted({ params, timeouts, payments, moves = [] }: Script): RunSpec {
  const clients = payments.map((intents, i) => ({ id: `c${i}`, settings: {}, intents }));
  return {
    scenario: 'raft/bank',
    seed: '1',
    params: { timeoutMs: 3000, chaosMs: 3000, ...params },
    edits: { clients },
    moves: [...timeouts.map(([server, atMs]) => timeOut(server, atMs)), ...moves],
  };
}

/** Returns a payment that its client sends to `server` once, and does not retry. */
export function pay(amount: number, server: string, atMs: number): Intent {
  return { op: 'pay', amount, server, atMs, retries: false };
}

export function timeOut(node: string, atMs: number): Move {
  return { do: 'timeout', node, atMs };
}

export function crash(node: string, atMs: number): Move {
  return { do: 'crash', node, atMs };
}

export function restart(node: string, atMs: number): Move {
  return { do: 'restart', node, atMs };
}

export function partition(one: readonly string[], other: readonly string[], atMs: number): Move {
  return { do: 'partition', sides: [one, other], atMs };
}

export function heal(atMs: number): Move {
  return { do: 'heal', atMs };
}
