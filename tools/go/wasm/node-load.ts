/** Loads a solution written in Go, and wraps it in the factories that the scenarios call. */
import { createHash } from 'node:crypto';
import { relative } from 'node:path';
import type { RunResult } from '../../../framework/definitions/judge/result.ts';
import { UserCodeError } from '../../../framework/common/user-code-error.ts';
import type { UserCode } from '../../../framework/loader/user-code/node-user-code.ts';
import { clientsOf, silentClerk, SINGLE_STORE_ONLY } from './clients.ts';
import { describeOrigins, layerOrigins, layersByLab } from './layer-origins.ts';
import { readConfig, type GoConfig } from './raft-fields/node-config.ts';
import { describeIdCounter, findIdCounters } from './node-counters.ts';
import {
  coordinatorAddress,
  editionParam,
  outputPattern,
  shardCount,
} from './node-edition-params.ts';
import { describeRuntime } from './node-environment.ts';
import { aboutOf, findModule, type Lab, type LabModule } from '../build/node-module.ts';
import { NO_FILES } from './no-file-system.ts';
import { LogChoice } from '../build/node-logging.ts';
import { lab2Notes, unusableLab2Parts } from './node-lab2-parts.ts';
import { findPersisterEdits } from './node-persister-edits.ts';
import { loadProgram, reusingLastProgram, type LoadedProgram } from './node-program.ts';
import { hashSources } from '../build/node-build-inputs.ts';
import { whyRenamed } from '../build/node-renamed.ts';
import { findToolchain } from '../build/node-toolchain.ts';
import type { WatchInvariants } from './raft-fields/invariant-watch.ts';
import { mapReduceLayers, SHARED_DISK_ONLY } from './mapreduce.ts';
import { raftOf, START_BLOCKED } from './raft.ts';
import {
  embeddedRaft,
  fetchingGroupOf,
  kvServerOf,
  replicatedKvServerOf,
  rsmOf,
  shardGroupOf,
  type ServerProgram,
} from './servers.ts';
import { findGoStubs, lacksSnapshots } from '../build/node-unwritten.ts';
import { allowsSnapshots } from './raft-fields/raft-fields.ts';

type Layers = Record<string, unknown>;

/**
 * For each lab, a function that wraps the compiled Go program in the factories that the scenarios
 * call, such as `makeRaft`.
 */
const LAYERS: Readonly<Record<Lab, (program: ServerProgram, module: LabModule) => Layers>> = {
  lab1: ({ start }, module) => ({
    ...mapReduceLayers(start, module.edition, outputPattern(module), coordinatorAddress(module)),
  }),
  lab2: ({ start }, { edition }) => {
    const { clerk, lock } = clientsOf(start, edition);
    return { makeKvServer: kvServerOf(start), makeKvClerk: clerk, makeLock: lock };
  },
  'lab2-2024': ({ start }, { edition }) => ({
    makeKvServer: kvServerOf(start),
    makeKvClerk: Object.assign(clientsOf(start, edition).clerk, { emulatesPuts: true }),
  }),
  lab3: ({ start, fields }, { edition }) => ({
    // Up to 2021 a Raft may add its own data to the persisted snapshot, because the course's Raft
    // tests of those years never read that snapshot.
    makeRaft: raftOf(start, {
      fields,
      mayWrapSnapshot: edition <= 2021,
      hasSnapshots: edition > 2020,
    }),
  }),
  lab4: (program, { edition }) => {
    const { clerk, lock } = clientsOf(program.start, edition);
    return {
      makeRaft: embeddedRaft,
      makeRsm: rsmOf(program),
      makeReplicatedKvServer: replicatedKvServerOf(program),
      makeReplicatedKvClerk: Object.assign(clerk, COURSE_CLERK),
      makeLock: lock,
    };
  },
  'lab4-2024': (program, { edition }) => ({
    makeRaft: embeddedRaft,
    makeReplicatedKvServer: replicatedKvServerOf(program),
    // Clerks up to 2024 have no versioned put. Faultlab emulates each put with an Append and a Get,
    // plus two more Gets per 20 versions, which makes 2.1 requests on average.
    makeReplicatedKvClerk: Object.assign(clientsOf(program.start, edition).clerk, {
      ...COURSE_CLERK,
      requestsPerPut: 2.1,
    }),
  }),
  lab5: (program, module) => {
    const { store, ctrler, shardClerk } = clientsOf(program.start, module.edition);
    return {
      makeRaft: embeddedRaft,
      // As in the course, the student's server of lab 2 stores the configurations, if there is one.
      makeKvServer: kvServerOf(program.start),
      makeKvClerk: store,
      makeShardGroup: Object.assign(shardGroupOf(program), { shards: shardCount(module) }),
      makeShardCtrler: Object.assign(ctrler, { needsFirstConfig: true }),
      makeShardClerk: Object.assign(shardClerk, COURSE_CLERK),
    };
  },
  'lab5-2024': (program, module) => {
    const { store, ctrler, shardClerk } = clientsOf(program.start, module.edition);
    return {
      makeRaft: embeddedRaft,
      makeReplicatedKvServer: replicatedKvServerOf(program, 'store'),
      makeReplicatedKvClerk: store,
      makeShardGroup: Object.assign(fetchingGroupOf(program), { shards: shardCount(module) }),
      makeGroupClerk: silentClerk,
      makeShardCtrler: Object.assign(ctrler, { choosesOwners: true }),
      makeShardClerk: Object.assign(shardClerk, COURSE_CLERK),
    };
  },
};

/** The course lets a clerk wait for as long as its leader is cut off. */
const COURSE_CLERK = { mayWaitForLeader: true };

/**
 * The coverage probes that need an ErrMaybe. Solutions up to 2024 never reach them, because their
 * clerks retry until they know the outcome of an operation.
 */
const MAYBE_PROBES = ['a put answered ErrMaybe'];

/**
 * Probes that a Go controller never hits, because they count the calls of the group clerk, which
 * such a controller does not use.
 */
const CTRLER_PROBES = ['freezing', 'installing', 'deleting'].map(
  (step) => `a controller crashed while ${step}`,
);

/** For each lab, the coverage probes that a Go solution cannot reach, and that are not required. */
const NEVER_HIT: Partial<Readonly<Record<Lab, readonly string[]>>> = {
  // Go workers rename their output over an existing file, so an output is never refused.
  lab1: ['an output was refused'],
  'lab2-2024': MAYBE_PROBES,
  'lab4-2024': MAYBE_PROBES,
  lab5: CTRLER_PROBES,
  'lab5-2024': [
    ...MAYBE_PROBES,
    ...CTRLER_PROBES,
    // These two probes cannot be hit up to 2024. Join and Leave take no configuration number that
    // could be rejected, and their caller does not move shards, so it cannot leave a move half
    // done.
    'a change was refused',
    'a half-done change was finished',
  ],
};

/**
 * The coverage requirements to drop if Faultlab cannot read the fields of a Go Raft. In labs 4 and
 * 5 those fields are the only way to see snapshots and overwritten log entries. A sweep must not be
 * rejected for missing events that Faultlab cannot see.
 */
const HIDDEN_LOG = {
  probes: ['an entry was overwritten', 'a snapshot was installed'],
  counters: ['snapshots taken', 'snapshots installed'],
  remark:
    'Faultlab cannot count the snapshots and overwritten entries of your Raft, so sweeps do not ' +
    'verify that they occur.',
};

/** The parts of a lab that the scenarios do not test. */
const UNTESTED: Partial<Readonly<Record<Lab, string>>> = {
  'lab5-2024':
    "the scenarios use the shard controller's Join, Leave and Query(-1). They do not check Move, " +
    "old configurations, balance or minimal transfers; the course's own tests do.",
};

/**
 * The Go programs that Faultlab can build, each with a factory that it provides. A scenario runs
 * the first program whose factory it uses, and whose lab the student has written code for.
 */
const PROGRAMS: readonly (readonly [layer: string, lab: Lab])[] = [
  ['makeShardGroup', 'lab5'],
  ['makeShardGroup', 'lab5-2024'],
  ['makeRsm', 'lab4'],
  ['makeReplicatedKvServer', 'lab4-2024'],
  ['makeRaft', 'lab3'],
  ['makeKvServer', 'lab2'],
  ['makeKvServer', 'lab2-2024'],
  ['makeCoordinator', 'lab1'],
];

/** The prefix that marks a panic in Faultlab's own Go code. See shims/program/guard.go. */
const INTERNAL_PANIC = 'panic: faultlab: ';

/**
 * A placeholder for a compiled program, used to list a solution's factories without building it.
 */
const NOT_BUILT: ServerProgram = {
  start: () => {
    throw new Error('this program was not built');
  },
  fields: undefined,
};

type Loaded = Pick<
  UserCode,
  'remarks' | 'neverHits' | 'neverCounts' | 'origins' | 'record' | 'decodeMessages'
> & {
  readonly layers: Layers;
};

/**
 * Loads a Go solution from disk.
 * @param watch creates the checker of Raft's invariants, for {@link inferRaftFields}
 * @param wanted the names of the factories that the scenario uses. If undefined, nothing is
 * compiled, and the result only lists the factories that the solution provides.
 * @param log see {@link FixtureSpec.log}
 * @throws UserCodeError if there is no solution at `path`, or it does not compile
 */
export async function loadGo(
  path: string,
  watch: WatchInvariants,
  wanted?: readonly string[],
  log?: string | true,
): Promise<UserCode> {
  const module = findModule(path);
  const logChoice = log === undefined ? undefined : new LogChoice(module, log);
  const renamed = wanted && whyRenamed(module);
  if (renamed !== undefined) throw new UserCodeError(`${path} is not supported: ${renamed}`);
  const config = readConfig(module);
  const { version } = await findToolchain(module.root);
  const hash = hashWithConfig(module, config);
  const runtime = describeRuntime(module, version);
  const load = (lab: Lab): Promise<LoadedProgram> => {
    const built = logChoice?.moduleFor(Number(/\d/.exec(lab)![0])) ?? module;
    return reusingLastProgram(built, JSON.stringify([lab, built, hash, runtime]), () =>
      loadProgram(built, lab, config, watch),
    );
  };
  const { layers, ...details } =
    wanted === undefined ? listLayers(module) : await buildLayers(module, wanted, load);
  if (wanted !== undefined && Object.keys(layers).length === 0) {
    throw new UserCodeError(
      `${path}: the lab that this scenario tests is not started. Found ${aboutOf(module)}`,
    );
  }
  return {
    name: path,
    hash,
    ...details,
    // A shard group takes its own snapshots, and does not need those of lab 4's server.
    stubs: findGoStubs(module).filter(({ part }) => part !== '4C' || !('makeShardGroup' in layers)),
    needs: requiredStore(layers) ?? editionParam(module),
    about: `Go ${version.replace(/^go/, '')}, ${aboutOf(module)}`,
    runtime,
    isSlow: true,
    needsSharedDisk: 'makeWorker' in layers,
    evaluate: () => layers,
    load: () => layers,
    mapStack: (stack) => withRelativePaths(stack, module),
    frameOf: () => undefined,
    variables: () => [],
    checkBuiltins: () => {},
    rejectUnsupported: (result) => rejectUnsupported(path, result),
  };
}

/** Makes the file names in a stack relative to the working directory. Go prints import paths. */
function withRelativePaths(stack: string, { name, root }: LabModule): string {
  const folder = relative('.', root);
  return stack.replaceAll(`(${name}/`, () => (folder === '' ? '(' : `(${folder}/`));
}

function hashWithConfig(module: LabModule, { file, raftFields, maxStallMs }: GoConfig): string {
  const hash = hashSources(module);
  if (file === undefined) return hash;
  const combined = createHash('sha256').update(`${hash} ${JSON.stringify(raftFields)}`);
  if (maxStallMs !== undefined) combined.update(` ${maxStallMs}`);
  return combined.digest('hex').slice(0, hash.length);
}

/** Throws if a run has crashed because of a limitation of Faultlab. */
function rejectUnsupported(path: string, { verdict, reason = '' }: RunResult): void {
  if (verdict === 'crash' && reason === START_BLOCKED) {
    throw new UserCodeError(
      `${path}: there is no verdict, because a call to your Raft's Start blocked on a lock. ` +
        "This scenario runs Faultlab's own service on your Raft, and that service needs Start to " +
        'return at once. Scenarios that run your own Go service do not have this limit.',
    );
  }
  if (verdict === 'crash' && (reason === SHARED_DISK_ONLY || reason === SINGLE_STORE_ONLY))
    throw new UserCodeError(`${path}: ${reason}`);
  if (verdict === 'crash' && reason.includes(NO_FILES)) {
    throw new UserCodeError(
      `${path}: there is no verdict, because your code needs a file (${reason}). ` +
        "The course's own tests can read it. For Faultlab's scenarios, include it with go:embed.",
    );
  }
  if (verdict !== 'crash' || !reason.startsWith(INTERNAL_PANIC)) return;
  const cause = reason.slice(INTERNAL_PANIC.length);
  if (cause.startsWith('cannot call ')) {
    throw new UserCodeError(
      `${path}: there is no verdict, because Faultlab ${cause}. A scenario calls that function ` +
        "itself, so give it the parameters that it has in the course's skeleton.",
    );
  }
  throw new UserCodeError(
    `${path}: Faultlab's own Go code failed while calling this solution, so there is no verdict: ` +
      `${cause}. If the course's tests compile with this solution, ` +
      'please report this as a bug in Faultlab.',
  );
}

/** Returns the kind of configuration store that the controller of lab 5 works with. */
function requiredStore(layers: Layers): UserCode['needs'] {
  if (!('makeShardCtrler' in layers)) return undefined;
  return 'makeReplicatedKvServer' in layers
    ? { param: 'store', value: 'replicated', why: 'your shard controller is a replicated service' }
    : {
        param: 'store',
        value: 'single',
        why: 'controllers in Go store their configurations on a single server',
      };
}

function listLayers(module: LabModule): Loaded {
  const all = module.labs.map((lab) => LAYERS[lab](NOT_BUILT, module));
  const origins = layersByLab().flatMap((wanted) => {
    const lab = selectProgram(module, wanted);
    const layers = lab === undefined ? {} : startedLayers(module, lab, NOT_BUILT);
    return layerOrigins(wanted, Object.keys(layers));
  });
  return { layers: without(module.missing, Object.assign({}, ...all) as Layers), origins };
}

async function buildLayers(
  module: LabModule,
  wanted: readonly string[],
  load: (lab: Lab) => Promise<LoadedProgram>,
): Promise<Loaded> {
  const lab = selectProgram(module, wanted);
  if (lab === undefined) return { layers: {} };
  const { start, fields, note, trialFailure, record, decodeMessages } = await load(lab);
  const layers = startedLayers(module, lab, { start, fields });
  const origins = layerOrigins(wanted, Object.keys(layers));
  const counters = lab === 'lab1' || lab === 'lab3' ? [] : findIdCounters(module);
  const isLogHidden = /^lab[45]/.test(lab) && !allowsSnapshots(fields);
  const isUncounted = isLogHidden || (lab !== 'lab3' && lacksSnapshots(module, lab));
  const remarks = [
    describeOrigins(origins),
    note,
    trialFailure,
    /^lab[345]/.test(lab) ? findPersisterEdits(module).note : undefined,
    isLogHidden ? HIDDEN_LOG.remark : undefined,
    UNTESTED[lab],
    ...lab2Notes(module, lab),
    ...counters.map(describeIdCounter),
  ];
  return {
    layers,
    origins,
    record,
    decodeMessages,
    remarks: remarks.filter((remark) => remark !== undefined),
    neverHits: [...(NEVER_HIT[lab] ?? []), ...(isUncounted ? HIDDEN_LOG.probes : [])],
    neverCounts: isUncounted ? HIDDEN_LOG.counters : [],
  };
}

function selectProgram({ labs }: LabModule, wanted: readonly string[]): Lab | undefined {
  // If Faultlab's own shard groups run on the student's Raft, use the program of lab 3. The program
  // of lab 4 does not expose its Raft to a TypeScript service.
  const usesReferenceGroups = wanted.includes('makeShardGroup') && !labs.includes('lab5');
  return PROGRAMS.filter(([, lab]) => !usesReferenceGroups || !lab.startsWith('lab4')).find(
    ([layer, lab]) => wanted.includes(layer) && labs.includes(lab),
  )?.[1];
}

function startedLayers(module: LabModule, lab: Lab, program: ServerProgram): Layers {
  const layers = LAYERS[lab](program, module);
  // Up to 2024, the shard controller is a replicated service that scenarios create through lab 4's
  // factories, such as `makeReplicatedKvServer`. Keep those even if lab 4 is not started.
  if (lab === 'lab5-2024') return layers;
  const unusable = unusableLab2Parts(module).filter((part) => part.lab === lab);
  return without([...module.missing, ...unusable.map(({ layer }) => layer)], layers);
}

function without(missing: readonly string[], layers: Layers): Layers {
  return Object.fromEntries(Object.entries(layers).filter(([name]) => !missing.includes(name)));
}
