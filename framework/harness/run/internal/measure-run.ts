/** Chooses the work and the time that are measured in a finished run. */
import type { Scenario } from '../../../definitions/define/scenario.ts';
import { ineffectiveFaults } from '../../experiment/internal/ineffective.ts';
import { healingMs } from '../../experiment/load.ts';
import type { ScenarioTester } from '../scenario-tester.ts';
import { isTimedClient } from '../../../definitions/define/follow-faults.ts';
import {
  measure,
  type FaultWindow,
  type Measurements,
} from '../../../definitions/measure/measurements.ts';
import {
  recordOfOperations,
  withGivenUp,
  type WorkItem,
  type WorkRecord,
} from '../../../definitions/measure/work-record.ts';
import type { RunResult } from '../../../definitions/judge/result.ts';
import { titleOfPlan } from '../../experiment/identity.ts';
import { MOVE_ID } from '../../../definitions/define/move-id.ts';
import { nameOfFault } from '../../experiment/named-faults.ts';
import { faultSettings, optionName } from '../../experiment/fault-options.ts';
import type { FaultAction } from '../../../../sim/index.ts';
import { sum } from '../../../common/sum.ts';

/** The longest warm-up of an experiment. It leaves room for a second election. */
const WARM_UP_MS = 2000;

/** Returns the record of a job's tasks, or else of the operations of the run's load. */
export function workRecordOf({ job }: Scenario, tester: ScenarioTester): WorkRecord {
  const { plan, world, history } = tester;
  if (job !== undefined) {
    const tasks = tester.timeline().filter((span) => job.isFinishedTask(span));
    const items = tasks.map(({ fromMs, toMs }): WorkItem => {
      const [startUs, endUs] = [Math.round(1000 * fromMs), Math.round(1000 * toMs)];
      return { client: 'job', name: 'task', dueUs: startUs, startUs, endUs, status: 'ok' };
    });
    const untilUs = latest(items.map(({ endUs }) => endUs));
    return { unit: 'task', items, fromUs: 0, untilUs };
  }
  const phasesMs = healingMs(plan.params);
  const clients = plan.clients.filter(isTimedClient);
  const ids = new Set(clients.map(({ id }) => id));
  // In a run with phases, the other clients are the harness's own, such as its final reader.
  const load = phasesMs === undefined ? [] : history.lines.filter(({ client }) => ids.has(client));
  const lines = withGivenUp(load.length > 0 ? load : history.lines, plan.clients);
  const timesUs = lines.flatMap(({ status, completedUs }) => (status === 'ok' ? completedUs! : []));
  // A load with fixed times ends with the faults. The work that follows is only its backlog.
  const isTimed = tester.isTimed || clients.some(({ intents }) => 'atMs' in (intents[0] ?? {}));
  const endsWithFaults =
    phasesMs !== undefined && (isTimed || timesUs.every((us) => us > 1000 * phasesMs));
  const untilUs = endsWithFaults ? 1000 * phasesMs : latest(timesUs) || Infinity;
  const endUs = Math.min(untilUs, world.kernel.now);
  const fromUs = tester.isTimed && endsWithFaults ? warmUpUs(plan.faults, untilUs) : 0;
  return recordOfOperations(lines, clients, endUs, fromUs);
}

/** Returns the end of an experiment's warm-up, which its plan alone decides. */
function warmUpUs(faults: readonly FaultAction[], endUs: number): number {
  return faults
    .filter((fault) => isTemporary(fault, endUs))
    .reduce((us, { atMs }) => Math.min(us, 1000 * atMs), Math.min(1000 * WARM_UP_MS, endUs / 2));
}

/** Returns true for a fault that covers only a part of the time. */
function isTemporary({ atMs, untilMs = Infinity }: FaultAction, endUs: number): boolean {
  return atMs > 0 || 1000 * untilMs < endUs;
}

function latest(timesUs: readonly number[]): number {
  return timesUs.reduce((a, b) => Math.max(a, b), 0);
}

/** The measurements of each finished run, which its result and its overview both need. */
const measurements = new WeakMap<ScenarioTester, Measurements | undefined>();

/** Measures a finished run. Returns undefined if it recorded no work. */
export function measureRun(scenario: Scenario, tester: ScenarioTester): Measurements | undefined {
  if (!measurements.has(tester)) measurements.set(tester, measureOnce(scenario, tester));
  return measurements.get(tester);
}

function measureOnce(scenario: Scenario, tester: ScenarioTester): Measurements | undefined {
  const record = workRecordOf(scenario, tester);
  if (record.items.length === 0) return undefined;
  const { history, world } = tester;
  if (record.unit === 'task') {
    const messagesPerOperation = world.network.counters.sentWithReplies / record.items.length;
    const { healedMs = Infinity } = world;
    const isLifted =
      1000 * healedMs < record.untilUs &&
      namedActions(tester).some(({ untilMs = Infinity }) => untilMs > healedMs);
    return { ...measure(record), messagesPerOperation, ...(isLifted && { liftedMs: healedMs }) };
  }
  const sent = withGivenUp(history.lines, tester.plan.clients)
    .filter(
      ({ status, completedUs }) =>
        status === 'ok' && completedUs! >= record.fromUs && completedUs! <= record.untilUs,
    )
    .map(({ id }) => history.sentAtReturn[id]!)
    .toSorted((a, b) => a - b);
  return {
    ...measure(record, namedWindows(tester, record.untilUs), world.faultTimes),
    messagesPerOperation:
      sent.length < 2 ? undefined : (sent.at(-1)! - sent[0]!) / (sent.length - 1),
  };
}

/** Measures each client alone, in the measured time of the whole run. */
export function measureClients(
  scenario: Scenario,
  tester: ScenarioTester,
): Record<string, Measurements> {
  const record = workRecordOf(scenario, tester);
  const windows = namedWindows(tester, record.untilUs);
  const { faultTimes } = tester.world;
  const clients = [...Map.groupBy(record.items, ({ client }) => client)];
  const requestedRate = record.requestedRate && record.requestedRate / clients.length;
  return Object.fromEntries(
    clients.map(([id, items]) => [
      id,
      measure({ ...record, items, requestedRate }, windows, faultTimes),
    ]),
  );
}

/** Returns the fields that an experiment adds to its result, or replaces. */
export function experimentFields(
  scenario: Scenario,
  tester: ScenarioTester,
  hasPassed: boolean,
): Pick<Partial<RunResult>, 'experiment' | 'measured' | 'latency' | 'bytesSaved'> {
  const experiment = titleOfPlan(tester.plan);
  if (tester.plan.experiment === undefined) return experiment === undefined ? {} : { experiment };
  const disks = new Set(tester.world.nodeIds().map((id) => tester.world.disk(id)));
  const bytesSaved = sum([...disks], ({ bytesWritten }) => bytesWritten);
  const measured = hasPassed && tester.isTimed ? measureRun(scenario, tester) : undefined;
  if (measured?.unit !== 'operation') return { experiment, bytesSaved, measured };
  const latency = Object.fromEntries(
    Object.entries(measured.callTimeByOperation).filter(([, { count }]) => count > 0),
  );
  return { experiment, bytesSaved, measured, latency };
}

/** Returns the faults of an experiment's options, file and moves that hit, except `random`. */
function namedActions({
  plan,
  world,
  isTimed,
}: ScenarioTester): (FaultAction & { readonly name: string })[] {
  if (!isTimed) return [];
  const { settings, faults: listed = [] } = plan.experiment!;
  const options = faultSettings.filter((name) => name in settings).map(optionName);
  const ineffective = ineffectiveFaults(world);
  return world.faultsStarted.flatMap((fault) => {
    const { id } = fault;
    if (ineffective.has(id)) return [];
    if (listed.some((one) => one.id === id))
      return { ...fault, name: world.describedFault(id).text };
    if (id.startsWith(MOVE_ID))
      return { ...fault, name: nameOfFault({ ...fault, id: world.describedFault(id).text }) };
    const isNamed = options.some(
      (name) => id.startsWith(`${name} `) && !id.startsWith(`${name} random`),
    );
    return isNamed ? { ...fault, name: nameOfFault(fault) } : [];
  });
}

/** Returns the windows of the named faults that last for a part of the time. */
function namedWindows(tester: ScenarioTester, endUs: number): FaultWindow[] {
  return namedActions(tester)
    .filter((fault) => isTemporary(fault, endUs))
    .map((fault) => ({
      fault: fault.name,
      fromUs: 1000 * fault.atMs,
      untilUs: 1000 * (fault.untilMs ?? Infinity),
      // A cut stops calls, as a crash does, so hardly any start during it.
      slowsCalls: fault.kind === 'delay' || (fault.kind === 'loss' && fault.ppm < 1_000_000),
    }));
}
