/** Builds Raft servers from replaceable parts. A known bug or a setting replaces one of them. */
import { type Env, partsOfPlan, type Peer } from '../sim/index.ts';
import type { Apply, MakeRaft, Persister, Raft } from './contract.ts';
import { type Rules, rules as correctRules } from './core/rules.ts';
import * as senders from './core/sending.ts';
import type { FlowControl } from './core/step.ts';
import { rebuildable, synchronous } from './factory.ts';
import { type Ports, ports as correctPorts } from './ports.ts';
import type { Storage } from './storage/storage.ts';

/** A Raft server's protocol decisions (`rules`) and its I/O (`ports`). */
export interface Parts {
  readonly rules: Rules;
  readonly ports: Ports;
}

export const referenceParts: Parts = { rules: correctRules, ports: correctPorts };

/** The parts with which a server starts. A plan from an earlier release may replace some. */
export interface ServerParts extends Parts {
  /** The code of this lab, from which such a plan builds its replacements. */
  readonly lab: { readonly rules: Rules; readonly senders: typeof senders };
  /** Default: the flow control of core/flow.ts. */
  readonly flow?: FlowControl;
}

export interface ServerOptions extends ServerParts {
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
  const given = { rules, ports, lab: { rules: correctRules, senders } };
  const withStorage = (open: (ports: Ports, env: Env, persister: Persister) => Storage): MakeRaft =>
    synchronous<MakeRaft>((env, peers, me, persister, apply) => {
      const parts = partsOfPlan<ServerParts>(env, given);
      const storage = open(parts.ports, env, persister);
      return new Server(env, { ...parts, peers, me, apply, storage }).raft;
    });
  const make = withStorage((planned, env, persister) => planned.storage(persister, env));
  const onDisk = withStorage((planned, env) => planned.storageOnDisk(env));
  return rebuildable(make, (parts: Parts) => buildRaft(Server, parts), { rules, ports, onDisk });
}
