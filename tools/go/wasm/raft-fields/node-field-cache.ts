/**
 * Caches on disk which struct fields of a Go Raft were inferred to hold its term, log and other
 * state. The result is stored next to the compiled program.
 */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { cloneBuild } from '../../../../framework/common/node-clone.ts';
import { packageFile } from '../../../../framework/common/node-package-file.ts';
import { UserCodeError } from '../../../../framework/common/user-code-error.ts';
import type { GoConfig } from './node-config.ts';
import { withoutFields, type Inference } from './node-infer-fields.ts';
import { writeFile } from '../../../../framework/common/node-write-file.ts';

/** How long to wait for another thread that is running the inference, in ms of real time. */
const TIMEOUT_MS = 60_000;

/** The folders of Faultlab whose code runs during an inference and can change its result. */
const INFERENCE_FOLDERS = [
  'tools/go',
  'sim',
  'raft',
  'framework/harness/run',
  'scenarios/lab3-raft',
];

/** Identifies the running command. All threads of a process compute the same value. */
const COMMAND_ID = `${process.pid}-${Math.round(performance.timeOrigin)}`;

/** A cached inference, or the message of the error that the inference threw. */
type Entry = Inference & { readonly error?: string };

/** Everything that the result of an inference depends on. */
export interface InferenceInputs {
  /** The cache folder of the program. Its name is a hash of the solution and the toolchain. */
  readonly folder: string;
  /** The environment variables that the program receives. */
  readonly variables: Readonly<Record<string, string>>;
  readonly config: GoConfig;
  /** The result of {@link hashInferenceCode}, and any setting of that code. */
  readonly codeHash: string;
}

/**
 * Returns the cached inference for these inputs, or else computes and caches it. If several threads
 * ask at once, one of them computes it and the others wait.
 * @throws UserCodeError if `infer` threw one, now or when the result was cached
 */
export async function cachedInference(
  { folder, variables, config, codeHash }: InferenceInputs,
  infer: () => Promise<Inference>,
): Promise<Inference> {
  const key = createHash('sha256').update(JSON.stringify([codeHash, config, variables]));
  const file = join(folder, `fields-${key.digest('hex').slice(0, 12)}.json`);
  // These marker files tell other threads that the inference has started or was abandoned. Their
  // names include the command's id, so that a command that is interrupted, or runs on an overloaded
  // machine, does not make later commands skip the inference.
  const started = `${file}.${COMMAND_ID}.started`;
  const abandoned = `${file}.${COMMAND_ID}.abandoned`;
  // The program is already in memory, so its folder may have left the cache without harm.
  mkdirSync(folder, { recursive: true });
  if (!existsSync(file) && createExclusively(started)) {
    writeFile(file, JSON.stringify(await infer().catch(asEntry)));
    rmSync(started);
  }
  const deadline = Date.now() + TIMEOUT_MS;
  while (!existsSync(file) && !existsSync(abandoned)) {
    // Another thread is inferring the Raft fields. If it has not written them by the deadline,
    // assume that it was killed, which usually happens because the solution hangs.
    if (Date.now() >= deadline) createExclusively(abandoned);
    else await setTimeout(50);
  }
  if (existsSync(abandoned)) return withoutFields('a trial run did not finish');
  const { error, ...inference } = JSON.parse(readFileSync(file, 'utf8')) as Entry;
  if (error !== undefined) throw new UserCodeError(error);
  return inference;
}

/**
 * Hashes the code of Faultlab that runs during an inference. The version number would not be
 * enough, because a clone of the repository changes without a new version.
 * @param root the folder that contains Faultlab's modules: the sources, or `dist`
 */
export function hashInferenceCode(root: string = moduleRoot()): string {
  const hash = createHash('sha256');
  for (const folder of INFERENCE_FOLDERS) {
    const files = readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' });
    for (const file of files.filter((name) => /(?<!\.d|\.test)\.[jt]s$/.test(name)).toSorted()) {
      hash.update(`${folder}/${file}\0`).update(readFileSync(join(root, folder, file)));
    }
  }
  return hash.digest('hex');
}

/** Returns the folder with Faultlab's modules. A clone's compiled library may be out of date. */
function moduleRoot(): string {
  return packageFile(cloneBuild() === undefined ? 'dist' : '.');
}

function asEntry(error: unknown): Entry {
  if (error instanceof UserCodeError) return { error: error.message };
  return withoutFields(`Faultlab could not read Raft's fields (${String(error)})`);
}

/** Creates an empty file. Returns false if the file already exists. */
function createExclusively(file: string): boolean {
  try {
    writeFileSync(file, '', { flag: 'wx' });
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw error;
  }
}
