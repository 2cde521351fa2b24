import type { RunSpec } from '../../../framework/pack/run-spec.ts';
import type { ErrorReply, RunReply } from '../../../framework/report/live/protocol.ts';
import type { Runner } from './runner.ts';

type Reply = Promise<RunReply | ErrorReply | undefined>;

/** The maximum number of runs that are kept. */
const CAPACITY = 12;

/**
 * Keeps the latest runs of one worker, so that a run can be computed before it is needed. A spec
 * always gives the same run, so an entry never becomes invalid.
 */
export class RunCache {
  private readonly runner: Runner;
  private readonly replies = new Map<string, Reply>();

  constructor(runner: Runner) {
    this.runner = runner;
  }

  /** Returns the run of `spec`. A request that fails or is superseded is not kept. */
  get(spec: RunSpec): Reply {
    const key = JSON.stringify(spec);
    if (!this.replies.has(key)) this.replies.set(key, this.request(key, spec));
    if (this.replies.size > CAPACITY) this.replies.delete(this.replies.keys().next().value!);
    return this.replies.get(key)!;
  }

  private async request(key: string, spec: RunSpec): Reply {
    const reply = await this.runner.request({ kind: 'run', spec });
    if (reply?.kind !== 'run') this.replies.delete(key);
    return reply;
  }
}
