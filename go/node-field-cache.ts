import { createHash, randomUUID } from 'node:crypto';
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { VERSION } from '../harness/define/version.ts';
import { UserCodeError } from '../harness/user-code/user-code-error.ts';
import type { GoConfig } from './node-config.ts';
import { withoutFields, type Inference } from './node-infer-fields.ts';

/** How long to wait for another thread that is running the inference, in ms of real time. */
const TIMEOUT_MS = 60_000;

/** A cached inference, or the message of the error that it has thrown. */
type Entry = Inference & { readonly error?: string };

/**
 * Returns the inference that is cached next to a compiled program, or else computes it.
 * Several threads may ask at once. Only one of them computes it, so that all use the same mapping.
 * @throws UserCodeError if `infer` has thrown one
 */
export async function cachedInference(
  folder: string,
  config: GoConfig,
  infer: () => Promise<Inference>,
): Promise<Inference> {
  const key = createHash('sha256').update(`${VERSION} ${JSON.stringify(config)}`);
  const file = join(folder, `fields-${key.digest('hex').slice(0, 12)}.json`);
  if (!existsSync(file) && createExclusively(`${file}.started`)) {
    writeAtomically(file, await infer().catch(asEntry));
  }
  const deadline = Date.now() + TIMEOUT_MS;
  while (!existsSync(file) && Date.now() < deadline) await setTimeout(50);
  // The thread that started the inference was killed, usually because the solution hangs.
  if (!existsSync(file)) writeAtomically(file, withoutFields('a trial run did not finish'));
  const { error, ...inference } = JSON.parse(readFileSync(file, 'utf8')) as Entry;
  if (error !== undefined) throw new UserCodeError(error);
  return inference;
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

function writeAtomically(file: string, entry: Entry): void {
  const temporary = `${file}.${randomUUID()}`;
  writeFileSync(temporary, JSON.stringify(entry));
  renameSync(temporary, file);
}
