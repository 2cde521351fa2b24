/** Chooses the work and the time that are measured in a finished run. */
import type { Scenario } from '../define/scenario.ts';
import { healingMs } from '../experiment/load.ts';
import { groupBy } from '../group-by.ts';
import type { ScenarioTester } from '../run/scenario-tester.ts';
import { isTimedClient } from '../workload/follow-faults.ts';
import { measure, type FaultWindow, type Measurements } from './measurements.ts';
import { recordOfOperations, type WorkItem, type WorkRecord } from './work-record.ts';
import type { RunResult } from '../judge/result.ts';
import { experimentTitle } from '../experiment/identity.ts';
import { faultSettings } from '../experiment/settings.ts';
import { latencyOf } from '../define/latency.ts';

/** Returns the record of a job's tasks, or else of the operations of the run's load. */
export function workRecordOf({ job }: Scenario, tester: ScenarioTester): WorkRecord {
  const { plan, world, history } = tester;
  if (job !== undefined) {
    const tasks = tester.timeline().filter((span) => job.isFinishedTask(span));
    const items = tasks.map(({ fromMs, toMs }): WorkItem => {
      const [startUs, endUs] = [Math.round(1000 * fromMs), Math.round(1000 * toMs)];
      return { client: 'job', name: 'task', dueUs: startUs, startUs, endUs, status: 'ok' };
    });
    return { unit: 'task', items, fromUs: 0, untilUs: latest(items.map(({ endUs }) => endUs)) };
  }
  const phasesMs = healingMs(plan.params);
  const clients = plan.clients.filter(isTimedClient);
  const ids = new Set(clients.map(({ id }) => id));
  // In a run with phases, the other clients are the harness's own, such as its final reader.
  const load = phasesMs === undefined ? [] : history.lines.filter(({ client }) => ids.has(client));
  const lines = load.length > 0 ? load : history.lines;
  const timesUs = lines.flatMap(({ status, completedUs }) => (status === 'ok' ? completedUs! : []));
  // A load with fixed times ends with the faults. The work that follows is only its backlog.
  const isTimed = tester.isTimed || clients.some(({ intents }) => 'atMs' in (intents[0] ?? {}));
  const endsWithFaults =
    phasesMs !== undefined && (isTimed || timesUs.every((us) => us > 1000 * phasesMs));
  const untilUs = endsWithFaults ? 1000 * phasesMs : latest(timesUs) || Infinity;
  return recordOfOperations(lines, clients, Math.min(untilUs, world.kernel.now));
}

function latest(timesUs: readonly number[]): number {
  return timesUs.reduce((a, b) => Math.max(a, b), 0);
}

/** Measures a run. Returns undefined if it recorded no work. */
export function measureRun(scenario: Scenario, tester: ScenarioTester): Measurements | undefined {
  const record = workRecordOf(scenario, tester);
  if (record.items.length === 0) return undefined;
  const { history, world } = tester;
  if (record.unit === 'task') {
    const messagesPerOperation = world.network.counters.sentWithReplies / record.items.length;
    return { ...measure(record), messagesPerOperation };
  }
  const sent = history.lines
    .filter(
      ({ status, completedUs }) =>
        status === 'ok' && completedUs! >= record.fromUs && completedUs! <= record.untilUs,
    )
    .map(({ id }) => history.sentAtReturn[id]!)
    .toSorted((a, b) => a - b);
  return {
    ...measure(record, namedWindows(tester, record.untilUs)),
    messagesPerOperation:
      sent.length < 2 ? undefined : (sent.at(-1)! - sent[0]!) / (sent.length - 1),
  };
}

/** Returns the fields that an experiment adds to its result, or replaces. */
export function experimentFields(
  scenario: Scenario,
  tester: ScenarioTester,
  hasPassed: boolean,
): Pick<Partial<RunResult>, 'experiment' | 'measured' | 'latency'> {
  if (tester.plan.experiment === undefined) return {};
  const experiment = experimentTitle(tester.plan.experiment);
  const measured = hasPassed && tester.isTimed ? measureRun(scenario, tester) : undefined;
  if (measured?.unit !== 'operation') return { experiment, measured };
  // The backlog after healing has met none of the experiment's faults.
  const latency = latencyOf(
    tester.history.lines.filter(({ invokedUs }) => invokedUs <= 1000 * measured.untilMs),
  );
  return { experiment, measured, latency };
}

/** Returns the windows of the named faults that hit something, and last for a part of the time. */
function namedWindows({ plan, world }: ScenarioTester, endUs: number): FaultWindow[] {
  const options = faultSettings.filter((name) => name in (plan.experiment?.settings ?? {}));
  const idle = new Set(world.idleFaults);
  const named = world.faultsStarted.filter(
    ({ id }) =>
      !idle.has(id) &&
      options.some((option) => id.startsWith(`${option} `) && !id.startsWith(`${option} random`)),
  );
  return [...groupBy(named, ({ id }) => id.replace(/ #\d+$/, ''))]
    .map(([fault, [first]]) => {
      const { atMs, untilMs = Infinity } = first!;
      return { fault, fromUs: 1000 * atMs, untilUs: 1000 * untilMs };
    })
    .filter(({ fromUs, untilUs }) => fromUs > 0 || untilUs < endUs);
}
