import { randomUUID } from 'node:crypto';
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { UserCodeError } from '../harness/user-code/user-code-error.ts';
import type { UserCode } from '../harness/user-code/node-user-code.ts';
import { clientsOf, silentClerk } from './clients.ts';
import type { Start } from './life.ts';
import { buildModule, hashOf } from './node-build.ts';
import { describeRuntime } from './node-environment.ts';
import { Instance, Template } from './node-instance.ts';
import { aboutOf, findModule, type Lab, type LabModule } from './node-module.ts';
import { findToolchain } from './node-toolchain.ts';
import { rehearse, type Findings } from './node-rehearsal.ts';
import { coordinatorOf, workerOf } from './mapreduce.ts';
import { raftOf } from './raft.ts';
import {
  fetchingGroupOf,
  kvServerOf,
  raftBelow,
  replicatedKvServerOf,
  rsmOf,
  shardGroupOf,
  type Program as Servers,
} from './servers.ts';

/** The layers that a lab of a module has, under the names that scenarios know them by. */
const LAYERS: Readonly<Record<Lab, (program: Servers) => Record<string, unknown>>> = {
  lab1: ({ start }) => ({ makeCoordinator: coordinatorOf(start), makeWorker: workerOf(start) }),
  lab2: ({ start }) => {
    const { clerk, lock } = clientsOf(start);
    return { makeKvServer: kvServerOf(start), makeKvClerk: clerk, makeLock: lock };
  },
  'lab2-2024': ({ start }) => ({
    makeKvServer: kvServerOf(start),
    makeKvClerk: clientsOf(start).clerk,
  }),
  lab3: ({ start, meaning }) => ({ makeRaft: raftOf(start, { meaning }) }),
  lab4: (program) => {
    const { clerk, lock } = clientsOf(program.start);
    return {
      makeRaft: raftBelow,
      makeRsm: rsmOf(program),
      makeReplicatedKvServer: replicatedKvServerOf(program),
      makeReplicatedKvClerk: clerk,
      makeLock: lock,
    };
  },
  'lab4-2024': (program) => ({
    makeRaft: raftBelow,
    makeReplicatedKvServer: replicatedKvServerOf(program),
    makeReplicatedKvClerk: clientsOf(program.start).clerk,
  }),
  lab5: (program) => {
    const { store, ctrler, shardClerk } = clientsOf(program.start);
    return {
      makeRaft: raftBelow,
      // The store itself is ours: those of lab 2 lose the configurations in a crash.
      makeKvClerk: store,
      makeShardGroup: shardGroupOf(program),
      makeShardCtrler: ctrler,
      makeShardClerk: shardClerk,
    };
  },
  'lab5-2024': (program) => {
    const { store, ctrler, shardClerk } = clientsOf(program.start, true);
    return {
      makeRaft: raftBelow,
      makeReplicatedKvServer: replicatedKvServerOf(program, 'store'),
      makeReplicatedKvClerk: store,
      makeShardGroup: fetchingGroupOf(program),
      makeGroupClerk: silentClerk,
      makeShardCtrler: Object.assign(ctrler, { choosesOwners: true }),
      makeShardClerk: shardClerk,
    };
  },
};

/** Clerks had no answer that left it open. */
const UNTIL_2024 = ['a put answered ErrMaybe'];

/** Requests of a program's own controllers to groups are its own business. */
const OWN_CTRLERS = ['freezing', 'installing', 'deleting'].map(
  (step) => `a controller crashed while ${step}`,
);

/** Probes of scenarios that a program cannot hit. */
const NEVER_HIT: Partial<Readonly<Record<Lab, readonly string[]>>> = {
  'lab2-2024': UNTIL_2024,
  'lab4-2024': UNTIL_2024,
  lab5: OWN_CTRLERS,
  'lab5-2024': [
    ...UNTIL_2024,
    ...OWN_CTRLERS,
    // Its changes have no number, and nobody who makes them moves shards.
    'a change was refused',
    'a half-done change was finished',
  ],
};

/** The lab whose program a scenario needs, by a layer that only it and later ones have. */
const NEEDS: readonly (readonly [layer: string, lab: Lab])[] = [
  ['makeShardGroup', 'lab5'],
  ['makeShardGroup', 'lab5-2024'],
  ['makeRsm', 'lab4'],
  ['makeReplicatedKvServer', 'lab4-2024'],
  ['makeRaft', 'lab3'],
  ['makeKvServer', 'lab2'],
  ['makeKvServer', 'lab2-2024'],
  ['makeCoordinator', 'lab1'],
];

/**
 * A solution in Go, as it is on disk: its layers are those of a file in TypeScript.
 * @param wanted layers that a scenario knows; absent = only say which there are
 * @throws UserCodeError if it is none, or does not compile
 */
export async function loadGo(path: string, wanted?: readonly string[]): Promise<UserCode> {
  const module = findModule(path);
  const { version } = await findToolchain(module.root);
  const { layers, ...said } = await layersOf(module, wanted);
  if (wanted !== undefined && Object.keys(layers).length === 0) {
    throw new UserCodeError(`${path}: what this scenario tests is not begun: ${aboutOf(module)}`);
  }
  return {
    name: path,
    hash: hashOf(module),
    ...said,
    needs: storeFor(layers),
    about: `Go ${version.replace(/^go/, '')}, ${aboutOf(module)}`,
    runtime: describeRuntime(module, version),
    isSlow: true,
    evaluate: () => layers,
    load: () => layers,
    mapStack: (stack) => stack.replaceAll(`(${module.name}/`, `(${relative('.', module.root)}/`),
    frameOf: () => undefined,
    variables: () => [],
    refuseChanges: () => {},
  };
}

/** Where the configurations of lab 5 have to be. */
function storeFor(layers: Record<string, unknown>): UserCode['needs'] {
  if (!('makeShardCtrler' in layers)) return undefined;
  return 'makeReplicatedKvServer' in layers
    ? { param: 'store', value: 'replicated', why: 'a service of its own keeps configurations' }
    : {
        param: 'store',
        value: 'single',
        why: 'controllers in Go keep configurations on one server, which is ours',
      };
}

async function layersOf(
  module: LabModule,
  wanted: readonly string[] | undefined,
): Promise<Pick<UserCode, 'remark' | 'neverHits'> & { readonly layers: Record<string, unknown> }> {
  const isThere = ([name]: [string, unknown]): boolean => !module.missing.includes(name);
  const present = (layers: Record<string, unknown>): Record<string, unknown> =>
    Object.fromEntries(Object.entries(layers).filter(isThere));
  if (wanted === undefined) {
    const nothing: Start = () => {
      throw new Error('this program was not built');
    };
    const all = module.labs.map((lab) => LAYERS[lab]({ start: nothing, meaning: undefined }));
    return { layers: present(Object.assign({}, ...all)) };
  }
  // Groups of ours can stand on their Raft, but not on one that has its service above it already.
  const isBelow = wanted.includes('makeShardGroup') && !module.labs.includes('lab5');
  const lab = NEEDS.filter(([, of]) => !isBelow || !of.startsWith('lab4')).find(
    ([layer, of]) => wanted.includes(layer) && module.labs.includes(of),
  )?.[1];
  if (lab === undefined) return { layers: {} };
  const start = await startOf(module, lab);
  // In all labs the Raft is the same.
  const findings = /^lab[12]/.test(lab) ? undefined : await findingsOn(module);
  const all = LAYERS[lab]({ start, meaning: findings?.meaning });
  // What keeps its configurations stands in the place of lab 4, and is there without it.
  const layers = lab === 'lab5-2024' ? all : present(all);
  return { layers, remark: findings && remarkOn(findings), neverHits: NEVER_HIT[lab] };
}

async function startOf(module: LabModule, lab: Lab): Promise<Start> {
  const template = new Template(await buildModule(module, lab));
  return (around) => new Instance(template, around);
}

/** In ms of real time: who finds out what fields mean has done so by then, or never will. */
const PATIENCE_MS = 60_000;

/** What the fields of its Raft mean: found out once for each program, and kept beside it. */
async function findingsOn(module: LabModule): Promise<Findings> {
  const { folder } = await buildModule(module, 'lab3');
  const file = join(folder, 'fields.json');
  if (!existsSync(file) && isFirst(join(folder, 'fields.begun'))) {
    keep(file, await rehearse(await startOf(module, 'lab3')));
  }
  // Several threads ask at once, and all must judge alike.
  const until = Date.now() + PATIENCE_MS;
  while (!existsSync(file) && Date.now() < until) await setTimeout(50);
  // Code that never returns has taken the first one down.
  if (!existsSync(file)) keep(file, { lacks: [] });
  return JSON.parse(readFileSync(file, 'utf8')) as Findings;
}

/** Has nobody made this file before? */
function isFirst(file: string): boolean {
  try {
    writeFileSync(file, '', { flag: 'wx' });
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw error;
  }
}

/** Nobody reads half of it. */
function keep(file: string, findings: Findings): void {
  const whole = `${file}.${randomUUID()}`;
  writeFileSync(whole, JSON.stringify(findings));
  renameSync(whole, file);
}

/** Which checks are off, and why; undefined = none are. */
function remarkOn({ meaning, lacks }: Findings): string | undefined {
  if (meaning !== undefined) return undefined;
  if (lacks.length === 0) {
    return 'its Raft agrees on no commands yet, so nothing is checked inside it (docs/go.md)';
  }
  return (
    `no field of its Raft seems to hold ${lacks.join(', ')}: it is judged from outside alone, ` +
    'without Log Matching, Leader Completeness, Leader Append-Only and the Commit Rule (docs/go.md)'
  );
}
