/** Builds Raft servers from replaceable parts. A known bug or a setting replaces one of them. */
import { type Env, type Peer } from '../sim/index.ts';
import type { Apply, MakeRaft, Persister, Raft } from './contract.ts';
import { type Rules, rules as correctRules } from './core/rules.ts';
import { rebuildable, synchronous } from './factory.ts';
import { type Ports, ports as correctPorts } from './ports.ts';
import type { Storage } from './storage/storage.ts';

/** A Raft server's protocol decisions (`rules`) and its I/O (`ports`). */
export interface Parts {
  readonly rules: Rules;
  readonly ports: Ports;
}

export const referenceParts: Parts = { rules: correctRules, ports: correctPorts };

export interface ServerOptions extends Parts {
  /** All servers of the cluster. This server is `peers[me]`. */
  readonly peers: readonly Peer[];
  readonly me: number;
  readonly apply: Apply;
  readonly storage: Storage;
}

/** Implements `raftOf`. The class is an argument, so that a copy of server.ts runs its own. */
export function buildRaft(
  Server: new (env: Env, options: ServerOptions) => { readonly raft: Raft },
  { rules, ports }: Parts,
): MakeRaft & Parts {
  const withStorage = (open: (env: Env, persister: Persister) => Storage): MakeRaft =>
    synchronous<MakeRaft>((env, peers, me, persister, apply) => {
      const storage = open(env, persister);
      return new Server(env, { rules, ports, peers, me, apply, storage }).raft;
    });
  const make = withStorage((env, persister) => ports.storage(persister, env));
  const onDisk = withStorage((env) => ports.storageOnDisk(env));
  return rebuildable(make, (parts: Parts) => buildRaft(Server, parts), { rules, ports, onDisk });
}
