/**
 * Saves the result of shrinking a run for its report, so that a rerun need not shrink it again. The
 * file is not in the run's folder, because a sweep, a grade and a rerun use different folders.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Plan } from '../../definitions/define/plan.ts';
import { withoutTags, withTags } from '../../definitions/define/stored-values.ts';
import { VERSION } from '../../common/version.ts';
import { runningBuild } from '../../common/node-clone.ts';
import { identityOf, type RunResult } from '../../definitions/judge/result.ts';
import type { Shrunk } from '../../harness/shrink/shrink-plan.ts';
import { writeFile } from '../../common/node-write-file.ts';
import { trySaving } from './node-file-errors.ts';
import { OUTPUT, planHash } from './node-output-folder.ts';

/** Both fields are undefined if shrinking has found no smaller run. */
interface SavedShrinking {
  readonly shrunk?: Shrunk;
  /** The result of {@link identityOf} for the smaller run. */
  readonly identity?: string;
}

export class ShrinkingFile {
  private readonly path: string;
  /** Everything on which the result of shrinking depends. */
  private readonly inputs: readonly unknown[];

  /**
   * @param codeHash identifies the user's code, if there is any
   * @param maxMs the user's limit on the CPU time of shrinking, if any
   */
  constructor(plan: Plan, result: RunResult, codeHash?: string, maxMs?: number) {
    const name = planHash([plan.scenario, plan.seed, plan.params, plan.experiment]);
    this.path = join(OUTPUT, '.shrinking', name);
    this.inputs = [VERSION, runningBuild(), codeHash, maxMs, plan, identityOf(result)];
  }

  /** Returns undefined if the file is missing or damaged, or is about another run or other code. */
  read(): SavedShrinking | undefined {
    try {
      const text = readFileSync(this.path, 'utf8');
      const { hash, saved } = JSON.parse(text) as { hash: string; saved: unknown };
      return hash === planHash([this.inputs, saved])
        ? (withoutTags(saved) as SavedShrinking)
        : undefined;
    } catch {
      return undefined;
    }
  }

  write(shrinking: SavedShrinking): void {
    const saved = withTags(shrinking);
    const text = JSON.stringify({ hash: planHash([this.inputs, saved]), saved });
    trySaving(this.path, () => writeFile(this.path, text));
  }
}
