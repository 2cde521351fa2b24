/** Starts the nodes of a FaRM cluster: the configuration manager, machines and applications. */
import {
  anyOf,
  FIRST_BALANCE,
  fleet,
  type NodeContext,
  type Outage,
  type Transact,
} from '../../framework/authoring/index.ts';
import type { Env } from '../../sim/index.ts';
import { type Membership, nameOf, nodeOf, serveMembership } from '../parts/membership.ts';
import { sumOf } from '../parts/transaction.ts';
import { coordinatorServices } from './coordinator-services.ts';
import { Application } from './client.ts';
import type { FarmEvent, MakeFarmCoordinator } from './contract.ts';
import { ClosedManager, LeavingServer, SessionlessApplication } from './without-rejoining.ts';
import type { Machine } from './machine.ts';
import type { RevealedMemory } from './machines-panel.ts';
import { canTakeOver, isFounder, type Layout, Manager } from './manager.ts';
import { Memory } from './memory.ts';
import type { FarmObserver } from './observer.ts';
import type { FarmLayers } from './reference.ts';
import { REMOVED, Server, type Session } from './server.ts';
import { withUniqueIds } from './unique-ids.ts';
import { withAllBalances } from '../../framework/authoring/workload/transactions.ts';

export interface ClusterParams {
  readonly machines: number;
  readonly regions: number;
  readonly backups: number;
  readonly leaseMs: number;
  readonly rejoins: boolean;
  readonly memory: 'volatile' | 'non-volatile';
}

type Context = Pick<
  NodeContext<unknown, FarmLayers, FarmObserver, FarmEvent>,
  'layers' | 'observer' | 'report' | 't'
>;

export const REPEAT_MS = 20;

function classesOf({ rejoins }: Layout): {
  readonly Manager: typeof Manager;
  readonly Server: typeof Server;
  readonly Application: typeof Application;
} {
  if (rejoins) return { Manager, Server, Application };
  return { Manager: ClosedManager, Server: LeavingServer, Application: SessionlessApplication };
}

export function layoutOf(params: ClusterParams): Layout {
  const { machines, regions, backups, leaseMs, rejoins, memory } = params;
  const names = fleet('r', regions);
  return {
    machines: fleet('s', machines),
    managers: ['manager'],
    regions: names,
    regionOf: (key) => names[sumOf(key) % regions]!,
    backups,
    leaseMs,
    repeatMs: REPEAT_MS,
    giveUpMs: 2 * leaseMs + 1000,
    rejoins,
    isNonVolatile: memory === 'non-volatile',
  };
}

/** Returns the time limit for the cluster's recovery from a failure, in ms. */
export function recoveryMsOf({ leaseMs }: Pick<Layout, 'leaseMs'>): number {
  return leaseMs + 1000;
}

/** Returns every choice of f machines, which leaves a replica of each region. */
export function outagesOf({ machines, backups }: ClusterParams): Outage[] {
  return anyOf(fleet('s', machines), Math.min(backups, machines - 1));
}

export function startManager(env: Env, { observer }: Pick<Context, 'observer'>): void {
  const { layout } = observer;
  const classes = classesOf(layout);
  const makeManager = (membership: Membership): Manager => new classes.Manager(layout, membership);
  const group = { masters: layout.managers, checksQuorum: true, ...layout };
  const byRegion = layout.rejoins ? canTakeOver.bind(undefined, layout) : undefined;
  observer.membership = serveMembership(env, group, layout.machines, makeManager, byRegion);
}

/**
 * Starts a FaRM machine. After a crash or a removal, it joins as a new member.
 * @param removals the number of times that the machine has been removed since it started
 */
export function startMachine(env: Env, context: Context, removals: number = 0): void {
  const { layers, observer, report, t } = context;
  const member = nameOf(env.id, env.incarnation, removals);
  if (!isFounder(member) && !observer.layout.rejoins) return env.serve({ transact: () => REMOVED });
  const { rules, makeFarmCoordinator } = layers;
  const onProcessed = (machine: Machine): void =>
    t.reveal('memory', env.id, () => memoryOf(machine));
  const config = {
    layout: observer.layout,
    memory: memoryAtStart(member, context, removals),
    rules,
    report,
    onProcessed,
    member,
    onRemoved: () => startMachine(env, context, removals + 1),
  };
  const plain: MakeFarmCoordinator = (machine) => makeFarmCoordinator(machine, rules);
  const make = isFounder(member) ? plain : withUniqueIds(plain, member);
  const classes = classesOf(observer.layout);
  const server = new classes.Server(env, config, (machine) => make(coordinatorServices(machine)));
  observer.servers.set(env.id, server);
}

/**
 * Returns the memory with which a member starts. Non-volatile memory is kept unless the machine has
 * been removed, or had not finished copying its regions.
 */
function memoryAtStart(member: string, { observer, layers }: Context, removals: number): Memory {
  const { layout, memories } = observer;
  const create = (name: string): Memory => new Memory(layout, name, FIRST_BALANCE, layers.rules);
  if (!layout.isNonVolatile) return create(member);
  const machine = nodeOf(member);
  // A machine that crashed before it could start still has the memory of a founder.
  const earlier = memories.get(machine) ?? create(nameOf(machine, 1, 0));
  const memory = removals === 0 && earlier.isComplete ? earlier : create(member);
  memories.set(machine, memory);
  return memory;
}

/** Returns those of the first two accounts that a machine stores. */
function memoryOf(machine: Machine): RevealedMemory {
  return Object.fromEntries(
    fleet('k', 2).flatMap((key) => {
      const region = machine.regions.get(machine.regionOf(key));
      return region === undefined || region.isEmpty ? [] : [[key, region.read(key)]];
    }),
  );
}

/** Creates an application that runs on the machine with this index. */
export function connect(env: Env, layout: Layout, index: number, session?: Session): Transact {
  const classes = classesOf(layout);
  const application = new classes.Application(env, layout, index % layout.machines.length, session);
  const transact: Transact = (steps) =>
    new Promise((resolve) => application.transact(steps, resolve));
  return withAllBalances(transact, { mayGiveUp: true });
}

/** Creates an application on a machine that has not crashed and is in the current configuration. */
export function connectToSurvivor(env: Env, observer: FarmObserver): Transact {
  const { layout } = observer;
  const index = layout.machines.findLastIndex((machine) => observer.isLiveMember(machine));
  return connect(
    env,
    layout,
    Math.max(0, index),
    observer.servers.get(layout.machines[index]!)?.session,
  );
}

/**
 * Creates the client that reads all accounts at the end of a run. Before each transaction, the
 * client waits long enough for the cluster to recover.
 */
export function connectAuditor(env: Env, observer: FarmObserver): Transact {
  const transact: Transact = async (steps) => {
    await env.sleep(recoveryMsOf(observer.layout));
    return connectToSurvivor(env, observer)(steps);
  };
  return withAllBalances(transact, { mayGiveUp: true });
}
