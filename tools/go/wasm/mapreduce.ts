/** Runs the coordinator and the workers of a Go solution of lab 1 as nodes of a scenario. */
import { perRun } from '../../../framework/definitions/define/per-run.ts';
import {
  mapOf,
  reduceOf,
  type Application,
  type MakeCoordinator,
  type MakeWorker,
  type MapReduceLayers,
  type Split,
  type WorkerHost,
} from '../../../mapreduce/index.ts';
import type { Env } from '../../../sim/index.ts';
import { traceLine } from '../../../sim/machine/incarnation-env.ts';
import type { Edition } from '../build/edition.ts';
import { FileSystem } from './file-system.ts';
import { GoProcess, type Start, type Target } from './go-process.ts';
import type { GoExitError } from './panic.ts';
import { ProcessFiles, type FileHooks } from './process-files.ts';
import { RerunPacer } from './rerun-pacer.ts';
import { socketHandlers, socketService, SocketTable } from './sockets.ts';
import { decodeUtf8, utf8 } from './text.ts';
import { basename, dirname } from './posix-path.ts';

/** The course's tests start the workers this long after the coordinator, in ms. */
const COORDINATOR_START_MS = 1000;

/** How often a worker that is about to start checks whether the coordinator listens, in ms. */
const START_POLL_MS = 5;

/** The directories of the simulated machine, besides the working directory and its parents. */
const DIRECTORIES = ['/tmp', '/var/tmp', '/labs/src/main', '/labs/src/mr', '/labs/src/mrapps'];

/** The working directory of the course's tests, and the prefix of the input paths they pass in. */
const SCRIPT_LAYOUT = { home: '/labs/src/main/mr-tmp', inputPrefix: '../pg-' };
const LAYOUT_OF_2026 = { home: '/labs/src/mr/mr-tmp', inputPrefix: '../../main/pg-' };

/** The state that the processes of one run share. */
interface Machine {
  readonly fileSystem: FileSystem;
  readonly sockets: SocketTable;
}

/** The settings that the coordinator and the workers have in common. */
interface Lab1 {
  readonly start: Start;
  readonly edition: Edition;
  readonly outputPattern: RegExp;
  readonly address: string;
  machineOf(env: Env): Machine;
  /** Returns the path under which the solution finds a piece of input. */
  pathOf(split: Split): string;
}

/**
 * Creates the coordinator and worker factories that run a Go solution of lab 1.
 * @param outputPattern matches the names of the files that the course's tests read as the output
 * @param address the coordinator's address, for the course years whose tests choose it
 */
export function mapReduceLayers(
  start: Start,
  edition: Edition,
  outputPattern: RegExp,
  address: string,
): MapReduceLayers {
  const { home, inputPrefix } = edition === 2026 ? LAYOUT_OF_2026 : SCRIPT_LAYOUT;
  const lab: Lab1 = {
    start,
    edition,
    outputPattern,
    address,
    machineOf: perRun(() => {
      const fileSystem = new FileSystem(home, DIRECTORIES);
      return { fileSystem, sockets: new SocketTable(fileSystem) };
    }),
    pathOf: ({ file, from }) => inputPrefix + (from === undefined ? file : `${file}.${from}`),
  };
  return {
    makeCoordinator: coordinatorLayer(lab),
    makeWorker: Object.assign(workerLayer(lab), { outputPattern }),
  };
}

function coordinatorLayer(lab: Lab1): MakeCoordinator {
  return (env, { splits, reduces }, _files, input) => {
    const { fileSystem, sockets } = lab.machineOf(env);
    let isDone = false;
    let isAsking = false;
    let failure: string | undefined;
    const onExit = (exit: GoExitError): void => {
      // Treat the coordinator's exit code as the course does: its test script ignored the code
      // until 2025, and its Go tests of 2026 check it.
      const hasOutput = fileSystem.list(fileSystem.home).some((f) => lab.outputPattern.test(f));
      const isIgnored = lab.edition < 2026 && (isDone || (hasOutput && !exit.isPanic));
      if (exit.exitCode !== 0 && !isIgnored) throw exit;
      if (exit.exitCode !== 0 && !isDone) failure = exit.summary;
      isDone = true;
    };
    const process = startProcess(lab, env, { inputs: inputsOf(lab, splits, input) }, onExit, fail);
    process.provide('socket', socketService(env, sockets));
    const paths = splits.map((split) => lab.pathOf(split));
    process.make('coordinator', reduces, lab.address, utf8(JSON.stringify(paths)));
    return {
      handlers: socketHandlers(env, process),
      done() {
        // Do not call Done again while an earlier call is blocked. The course does not either, and
        // some solutions block in Done until the job ends.
        if (isDone || isAsking) return isDone;
        isAsking = true;
        process.invokeNonBlocking('done', [], ({ n }) => {
          isAsking = false;
          isDone ||= n === 1;
        });
        return isDone;
      },
      leave: () => process.end(),
      failure: () => failure,
    };
  };
}

/** The error for a scenario that gives each worker its own disk. */
export const SHARED_DISK_ONLY: string =
  'workers in Go need a shared disk, so they run only with intermediate=shared. To make a worker ' +
  'fail there, use --crash';

function fail(error: unknown): never {
  throw error;
}

/**
 * Creates the factory for workers. A worker's promise resolves when the solution's `Worker`
 * function returns or its process exits.
 */
function workerLayer(lab: Lab1): MakeWorker {
  return async (env, host, app) => {
    if (host.holder === env.id) throw new Error(SHARED_DISK_ONLY);
    const { fileSystem, sockets } = lab.machineOf(env);
    while (!sockets.isListening(host.coordinator.id) && env.monotonic() < COORDINATOR_START_MS) {
      await env.sleep(START_POLL_MS);
    }
    const hooks: FileHooks = {
      inputs: inputsOf(lab, host.splits ?? [], host.input),
      onRename(file) {
        const isOutput =
          dirname(file) === fileSystem.home && lab.outputPattern.test(basename(file));
        if (isOutput) host.events?.outputRenamed(basename(file));
      },
    };
    await new Promise<void>((resolve, reject) => {
      const onExit = (exit: GoExitError): void => {
        if (exit.exitCode !== 0) host.events?.failed(exit.summary, exit.isPanic);
        resolve();
      };
      const process = startProcess(lab, env, hooks, onExit, reject);
      host.events?.locateWith?.(() => process.placeWithin('Worker'));
      env.serve(socketHandlers(env, process));
      process.provide('socket', socketService(env, sockets, host.coordinator));
      process.provide('application', applicationService(lab, env, host, app, reject));
      process.invoke('work', 0, [lab.address], ({ parts: [place] }) => {
        traceLine(env, 'exit', `exits: Worker returns${place ? ` at ${place}` : ''}`);
        process.end();
        resolve();
      });
    });
  };
}

function startProcess(
  lab: Lab1,
  env: Env,
  hooks: FileHooks,
  onExit: (exit: GoExitError) => void,
  onError: (error: unknown) => void,
): GoProcess {
  const { fileSystem, sockets } = lab.machineOf(env);
  return new GoProcess(env, lab.start, undefined, {
    files: new ProcessFiles(env, fileSystem, hooks),
    bind: (network, address) => sockets.bind(env, network, address),
    onExit(exit) {
      const place = exit.place === undefined ? '' : ` at ${exit.place}`;
      const action = exit.isPanic ? 'panics' : `exits with status ${exit.exitCode}`;
      traceLine(env, 'exit', action + place);
      onExit(exit);
    },
    onError,
  });
}

function inputsOf(
  lab: Lab1,
  splits: readonly Split[],
  read: WorkerHost['input'] | undefined,
): FileHooks['inputs'] {
  if (read === undefined) return new Map();
  return new Map(splits.map((split) => [lab.pathOf(split), () => read(split)]));
}

/** Returns the service that runs the scenario's map and reduce functions for a worker. */
function applicationService(
  lab: Lab1,
  env: Env,
  { splits = [] }: WorkerHost,
  app: Application,
  onError: (error: unknown) => void,
): Target {
  const pacer = new RerunPacer();
  const run = async (phase: string, key: string, value: string): Promise<string> => {
    const delayMs = pacer.delayMs(phase, key);
    if (delayMs > 0) await env.sleep(delayMs);
    if (phase === 'reduce') return await reduceOf(app, key, (JSON.parse(value) ?? []) as string[]);
    const split = splits.find((candidate) => lab.pathOf(candidate) === key) ?? { file: key };
    const pairs = await mapOf(app, split, value);
    return JSON.stringify([...pairs].flatMap((pair) => [pair.key, pair.value]));
  };
  return (phase, [key = '', value = ''], _n, done) => {
    run(phase, decodeUtf8(key), decodeUtf8(value))
      .then((result) => done(utf8(result)))
      .catch(onError);
  };
}
