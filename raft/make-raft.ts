/** Builds Raft servers from replaceable parts. A known bug or a setting replaces one of them. */
import { type Env, partsOfPlan } from '../sim/index.ts';
import type { MakeRaft, Persister } from './contract.ts';
import { type Rules, rules as correctRules } from './core/rules.ts';
import * as senders from './core/sending.ts';
import type { FlowControl } from './core/step.ts';
import { rebuildable, synchronous } from './factory.ts';
import { type Ports, ports as correctPorts } from './ports.ts';
import { Server } from './server.ts';
import type { Storage } from './storage/storage.ts';

/** A Raft server's protocol decisions (`rules`) and its I/O (`ports`). */
export interface Parts {
  readonly rules: Rules;
  readonly ports: Ports;
}

/** The parts with which a server starts. A plan from an earlier release may replace some. */
export interface ServerParts extends Parts {
  /** The code of this lab, from which such a plan builds its replacements. */
  readonly lab: { readonly rules: Rules; readonly senders: typeof senders };
  /** Default: the flow control of core/flow.ts. */
  readonly flow?: FlowControl;
}

type OpenStorage = (ports: Ports, env: Env, persister: Persister) => Storage;

function factoryOf(parts: Parts, openStorage: OpenStorage): MakeRaft {
  return synchronous<MakeRaft>((env, peers, me, persister, apply) => {
    const lab = { rules: correctRules, senders };
    const { rules, ports, flow } = partsOfPlan<ServerParts>(env, { ...parts, lab });
    const storage = openStorage(ports, env, persister);
    return new Server(env, { peers, me, apply, storage, rules, ports, flow }).raft;
  });
}

/**
 * Builds a Raft from protocol decisions (`rules`) and I/O functions (`ports`). The result stores
 * its state through a `Persister`. Its `onDisk` variant writes to the node's disk directly.
 */
export function raftOf({ rules, ports }: Parts): MakeRaft & Parts {
  const parts = { rules, ports };
  const make = factoryOf(parts, (ports, env, persister) => ports.storage(persister, env));
  const onDisk = factoryOf(parts, (ports, env) => ports.storageOnDisk(env));
  return rebuildable(make, raftOf, { ...parts, onDisk });
}

export const makeRaft: MakeRaft & Parts = raftOf({ rules: correctRules, ports: correctPorts });
