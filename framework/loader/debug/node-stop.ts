/**
 * Stops a run in the user's code. This takes two runs of one plan, because not every event runs the
 * user's code. {@link findStop} looks for the statement, and {@link runToStop} pauses there.
 */
import type { Monitor } from '../../../sim/index.ts';
import type { Job, JobReport } from '../../harness/job/job.ts';
import type { Fixture } from '../load/node-fixture.ts';
import { UserScripts, type Statement } from './node-user-scripts.ts';

/** An event in which a node runs. */
export interface NodeEvent {
  readonly event: number;
  readonly node: string;
  readonly timeUs: number;
}

/** The statement at which the debugger stops, and the event that runs it. */
export interface Stop extends NodeEvent, Statement {
  /** If set, the stop is at the event's exception with this 1-based number. */
  readonly exception?: number | undefined;
}

/** Describes the events in which to look for a stop. */
export interface StopQuery {
  readonly matches: (event: NodeEvent) => boolean;
  /** Which of the matching events that run the user's code to take. */
  readonly take: 'first' | 'last';
  /** The event in which the run throws. If the user's code is on the stack, the stop is there. */
  readonly throwsIn?: number | undefined;
}

/**
 * Runs a job, and returns the first statement of the user's in the event that a query selects.
 * @param onFound called with each candidate before it runs, in case the run never ends
 */
export async function findStop(
  fixture: Fixture,
  job: Job,
  { matches, take, throwsIn }: StopQuery,
  onFound: (stop: Stop) => void = () => {},
): Promise<Stop | undefined> {
  let stop: Stop | undefined;
  let current: NodeEvent | undefined;
  let exceptions = 0;
  const scripts = new UserScripts(({ isException, statement, isInnermost }) => {
    if (isException) exceptions++;
    if (current === undefined || statement === undefined) return;
    if (isException) stop = { ...current, ...statement, exception: exceptions };
    else if (isInnermost && stop?.event !== current.event) stop = { ...current, ...statement };
    else return;
    scripts.setBreakpointsActive(false);
    onFound(stop);
  });
  const monitor: Monitor = ({ id: node }, timeUs, event) => {
    const isDone = take === 'first' && stop !== undefined;
    const isWanted = event > 0 && !isDone && matches({ event, node, timeUs });
    if (!isWanted && current === undefined) return;
    current = isWanted ? { event, node, timeUs } : undefined;
    if (isWanted) scripts.breakOnEveryLine();
    if (isDone) scripts.disable();
    scripts.setBreakpointsActive(isWanted);
    scripts.setPauseOnExceptions(isWanted && event === throwsIn);
  };
  try {
    await runMonitored(fixture, job, monitor);
    return stop;
  } finally {
    scripts.disconnect();
  }
}

/**
 * Runs a job, and pauses the attached debugger at a stop.
 * @param attach called just before the stop's event. It must block until a debugger is attached.
 */
export async function runToStop(
  fixture: Fixture,
  job: Job,
  stop: Stop,
  attach: () => void,
): Promise<JobReport> {
  let scripts: UserScripts | undefined;
  let exceptions = 0;
  const monitor: Monitor = ({ id }, _timeUs, event) => {
    if (event !== stop.event || id !== stop.node || scripts !== undefined) return;
    attach();
    scripts = new UserScripts(({ isException, statement }) => {
      if (!isException) {
        // The user's own breakpoints pause too, and do not end the search.
        const isReached = statement?.position.lineNumber === stop.position.lineNumber;
        if (isReached && stop.exception === undefined) scripts?.disable();
      } else if (++exceptions === stop.exception) scripts?.disable();
      else if (stop.exception !== undefined) scripts?.resume();
    });
    if (stop.exception === undefined) scripts.breakAt(stop.position);
    else scripts.setPauseOnExceptions(true);
  };
  try {
    return await runMonitored(fixture, job, monitor);
  } finally {
    scripts?.disconnect();
  }
}

function runMonitored(fixture: Fixture, job: Job, monitor: Monitor): Promise<JobReport> {
  const judging = (): void => monitor({ id: '', incarnation: 0 }, 0, 0);
  return fixture.run({ ...job, isTraced: false }, { planned() {}, monitor, judging });
}
