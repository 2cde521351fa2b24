/** Decides where `replay --debug` stops. */
import { findStop, type Stop, type StopQuery } from '../../../framework/loader/debug/node-stop.ts';
import { showsCode } from '../../../framework/harness/job/shown-code.ts';
import { Registry } from '../../../framework/pack/registry.ts';
import type { RunResult } from '../../../framework/definitions/judge/result.ts';
import { Fixture } from '../../../framework/loader/load/node-fixture.ts';
import { causesOf } from '../../../framework/report/trace/event-groups.ts';
import { catalogueFor } from '../../../scenarios/node-on-demand.ts';
import { Trace } from '../../../sim/index.ts';
import { blaming } from '../../options/error-lines.ts';
import type { Subject } from '../../options/subject.ts';
import { withProjectCode } from '../../options/project-code.ts';
import { fixtureSpec } from '../../options/fixture-spec.ts';
import { Runs } from '../../runs.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';
import { validateView, viewOf } from '../../terminal/trace-view.ts';
import type { StopRequest } from './options.ts';

/** A stop, and the result that the run has without a debugger. */
export interface FoundStop {
  readonly stop: Stop;
  readonly result: RunResult;
  /** Describes how the stop relates to what the user asked for. */
  readonly purpose: string;
}

/** How many events before a failure are searched. Breakpoints slow a run down, so this is small. */
const MAX_EARLIER_EVENTS = 200;

export const GO_ADVICE = 'For Go, use "faultlab test --debug".';

/** Loads a run's scenario and code on this thread, where a debugger sees them. */
export async function openFixture({ scenario, choices }: Subject): Promise<Fixture> {
  const open = async (options: Subject['choices']): Promise<Fixture> => {
    const spec = fixtureSpec(scenario, options);
    const { packs, userModules, loaders, packsOfFile } = await catalogueFor(spec);
    return await Fixture.open(new Registry(packs), spec, userModules, loaders, packsOfFile);
  };
  return await open(await withProjectCode(choices, async (options) => (await open(options)).info));
}

/**
 * Finds the stop, and passes it to `report`. If the user's code hangs, this reports the stop and
 * then never returns.
 * @throws UsageError if the user's code does not run where the request wants to stop
 */
export async function searchStop(
  run: Subject,
  request: StopRequest,
  report: (found: FoundStop) => void,
): Promise<void> {
  const { result, trace } = await runInWorker(run);
  const isKilled = result.digest === '';
  const { event, server } = request;
  if (!isKilled) {
    const nodes = new Set([...trace].map(({ node }) => node).filter((id) => id !== undefined));
    if (server !== undefined && !nodes.has(server)) {
      const names = [...nodes].toSorted().join(', ');
      throw new UsageError(`--server: unknown node "${server}"; choose one of ${names}`);
    }
    if (event !== undefined) validateView(viewOf({ event: String(event) }), trace, result.events);
  }
  const { query, purpose } = queryFor(request, result, trace);
  const found = (stop: Stop): void => report({ stop, result, purpose: purpose(stop) });
  const fixture = await openFixture(run);
  if (isKilled) {
    // This thread must not run past the event that killed the worker.
    const guarded: StopQuery['matches'] = (candidate) => {
      if (candidate.event >= (result.event ?? 0) && !query.matches(candidate)) throw noStop();
      return query.matches(candidate);
    };
    await findStop(fixture, run.job, { ...query, matches: guarded }, found);
  } else {
    const stop = await findStop(fixture, run.job, query);
    if (stop !== undefined) return found(stop);
  }
  throw noStop();
}

function noStop(): UsageError {
  return new UsageError(
    '--debug: none of your code runs there. Choose another place with --stop-at, --event or ' +
      '--server, or use "--stop-at 0" for the first line that runs.',
  );
}

/** Runs the plan as every other command does, so that a hang or a bad file is reported as usual. */
async function runInWorker(run: Subject): Promise<{ result: RunResult; trace: Trace }> {
  const runs = await Runs.open(run.scenario, run.choices, new AbortController().signal);
  try {
    if (runs.info.runtime !== undefined) {
      throw new UsageError(`replay --debug stops in TypeScript or JavaScript. ${GO_ADVICE}`);
    }
    const { result, trace } = (await runs.run(run.job).catch(blaming(run.file)))!;
    if (!showsCode(runs.info, result, true)) {
      throw new UsageError(
        '--debug stops in your own code, and this run has none. Name it with --impl or --pack, ' +
          'or replay a scenario file.',
      );
    }
    return { result, trace: Trace.from(trace) };
  } finally {
    await runs.close();
  }
}

function queryFor(
  { event, timeUs, server, needsFailure }: StopRequest,
  result: RunResult,
  trace: Trace,
): { query: StopQuery; purpose: (stop: Stop) => string } {
  const isOnServer = (node: string | undefined): boolean => server === undefined || node === server;
  const from = (startUs: number, text: string): ReturnType<typeof queryFor> => ({
    query: { take: 'first', matches: (at) => at.timeUs >= startUs && isOnServer(at.node) },
    purpose: () => text,
  });
  if (event !== undefined) {
    return {
      query: { take: 'first', matches: (at) => at.event >= event },
      purpose: (stop) =>
        stop.event === event
          ? 'This is the first line of yours in that event.'
          : `Event ${event} runs none of your code, so this is the next event that does.`,
    };
  }
  if (timeUs !== undefined) return from(timeUs, 'This is your first line from that time on.');
  if (result.verdict === 'pass') {
    if (needsFailure) throw new UsageError('--stop-at: this run passes, so it has no failure');
    return from(0, 'The run passes, so this is the first line of yours that runs.');
  }
  const failure = result.event ?? result.events;
  // A check at the end of a run has no event, and therefore no causes.
  const isByCause = server === undefined && result.event !== undefined;
  const earlier = isByCause
    ? causesOf(trace, failure).map((link) => link.event)
    : [...trace].filter((record) => record.event <= failure && isOnServer(record.node));
  const numbers = [...new Set(earlier.map((record) => record.event))].slice(-MAX_EARLIER_EVENTS);
  const candidates = new Set([...numbers, failure]);
  const query: StopQuery = {
    take: 'last',
    matches: (at) => candidates.has(at.event) && isOnServer(at.node),
    throwsIn: result.verdict === 'crash' ? failure : undefined,
  };
  const purpose = (stop: Stop): string => {
    if (stop.exception !== undefined) return 'The error is thrown here.';
    if (stop.event === result.event) return 'The run fails in this event.';
    if (result.event === undefined) return 'The run fails at its end. This is your last event.';
    const relation = isByCause ? 'its nearest cause' : `the last event of ${stop.node} before it`;
    return `The run fails in event ${failure}. This is ${relation} that runs your code.`;
  };
  return { query, purpose };
}
