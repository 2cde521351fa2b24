import { namesFiles, type Plan } from '../../definitions/define/plan.ts';
import { runningBuild } from '../../common/node-clone.ts';

/** The fields of a saved `result.json` that tell a replay whether its code has moved or changed. */
export interface RunOrigin {
  /** The build of a clone; see `runningBuild`. */
  readonly build?: string | undefined;
  /** The working directory. Set only if the plan names files. */
  readonly savedIn?: string | undefined;
}

export function runOrigin({ code }: Plan): RunOrigin {
  return { build: runningBuild(), savedIn: namesFiles(code) ? process.cwd() : undefined };
}
