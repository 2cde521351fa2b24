/** Keeps every saved failure: its folder holds that run until the user deletes it. */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { identityOf, isAsExpected, type RunResult } from '../../definitions/judge/result.ts';

/**
 * Returns the folder in which to save a run. That is the usual one, such as `1`, unless it holds
 * another failure. A pass then goes to `1=pass`, and a failure to `1=HASH`.
 */
export function freeFolder(usual: string, result: RunResult): string {
  if (!isAsExpected(result)) return failureFolder(usual, runIdentity(result), failureIn);
  return failureIn(usual) === undefined ? usual : `${usual}=pass`;
}

/**
 * Returns the folder in which to save a failure, which is the same one each time.
 * @param identity differs between any two runs
 * @param identityIn returns the identity of the failure in a folder, if it holds one
 */
export function failureFolder(
  usual: string,
  identity: string,
  identityIn: (folder: string) => string | undefined,
): string {
  const own = hashedFolder(usual, identity);
  const saved = identityIn(usual);
  return saved === identity || (saved === undefined && !existsSync(own)) ? usual : own;
}

/** Returns a folder that only the run with this identity uses. */
export function hashedFolder(usual: string, identity: string): string {
  return `${usual}=${createHash('sha256').update(identity).digest('hex').slice(0, 8)}`;
}

/** Returns the folder that holds a failure: the usual one, or one whose name adds a hash to it. */
export function findFailure(usual: string, result: RunResult): string | undefined {
  const [parent, name] = [dirname(usual), basename(usual)];
  return readdirSync(parent)
    .filter((one) => one.replace(/[@=].*/, '') === name)
    .toSorted((a, b) => b.length - a.length)
    .map((one) => join(parent, one))
    .find((folder) => failureIn(folder) === runIdentity(result));
}

/** A run that has killed its worker has no digest, so its command distinguishes it from others. */
function runIdentity(result: RunResult): string {
  return result.digest === '' ? identityOf(result) + result.repro : identityOf(result);
}

/** Returns the identity of the failure in a folder. A damaged result counts as no failure. */
export function failureIn(folder: string): string | undefined {
  try {
    const saved = JSON.parse(readFileSync(join(folder, 'result.json'), 'utf8')) as RunResult;
    return isAsExpected(saved) ? undefined : runIdentity(saved);
  } catch {
    return undefined;
  }
}
