/** Compares the parameters and faults that a user has chosen with what a system assumes. */
import type { AssumptionScope, BrokenAssumption } from '../../definitions/define/assumptions.ts';
import type { Phases } from '../../definitions/define/phases.ts';
import type { Plan } from '../../definitions/define/plan.ts';
import { peakDelayMs } from '../../harness/experiment/regions.ts';
import { sum } from '../../common/sum.ts';
import type { ClockErrors, SystemTopology } from './definition.ts';
import { chosenSaveMs } from '../../definitions/define/environment.ts';

/** Returns the declared assumptions that a plan breaks. None of them excuses a failed recovery. */
export function brokenDeclarations(
  plan: Plan,
  cluster: Pick<SystemTopology<Phases, unknown>, 'assumes' | 'delayLimits' | 'protects'> = {},
): BrokenAssumption[] {
  const scopeOf = (key: string, usual: AssumptionScope): AssumptionScope =>
    cluster.protects?.[key] ?? usual;
  const params = plan.params as unknown as Phases;
  const faults = chosenFaults(plan);
  // A server usually saves a request before it replies.
  const roundTripMs = 2 * peakDelayMs(faults) + chosenSaveMs(plan);
  const delays = Object.entries(cluster.delayLimits?.(params) ?? {})
    .filter(([, limitMs]) => roundTripMs > limitMs)
    .map(([name, limitMs]) => {
      const timeout = name in params ? `${name}=${JSON.stringify(plan.params[name])}` : name;
      const limit = `${Math.floor(limitMs)} ms, the limit for ${timeout}`;
      const message = `a round trip takes at most ${limit}`;
      return { id: `delay of ${name}`, message, protects: scopeOf(name, { progress: true }) };
    });
  const others = Object.entries(cluster.assumes?.(params, clockErrors(faults, params)) ?? {})
    .filter(([, holds]) => !holds)
    .map(([message]) => ({ id: message, message, protects: scopeOf(message, { safety: true }) }));
  return [...delays, ...others].map((broken) => ({ ...broken, endsWithFaults: true }));
}

/** Leaves out a scenario's own faults, which are meant to trip timeouts. */
function chosenFaults({ faults, checksProgress, hasChosenEnvironment }: Plan): Plan['faults'] {
  if (checksProgress === true) return faults;
  return hasChosenEnvironment === true ? faults.filter(({ isOptional }) => !isOptional) : [];
}

function clockErrors(faults: Plan['faults'], { warmUpMs, chaosMs }: Phases): ClockErrors {
  const all = faults.filter((fault) => fault.kind === 'clock');
  const faultsOn = (id: unknown): typeof all =>
    all.filter(({ node }) => [node].flat().some((one) => one === id));
  // The error of a drift or a skip outlasts its fault, but an offset does not.
  const errorMsAt = (id: unknown, nowMs: number): number =>
    sum(faultsOn(id), ({ atMs, untilMs, offsetMs = 0, driftPpm = 0, skipMs = 0 }) => {
      const lastsMs = Math.max(0, (untilMs ?? warmUpMs + chaosMs) - atMs);
      const isInForce = atMs <= nowMs && nowMs < (untilMs ?? Infinity);
      return (isInForce ? Math.abs(offsetMs) : 0) + skipMs + (Math.abs(driftPpm) * lastsMs) / 1e6;
    });
  // The drifts that a node has at the same time add up.
  const driftWith = (first: (typeof all)[number]): number =>
    sum(all, ({ node, atMs, untilMs = Infinity, driftPpm = 0, skipMs = 0 }) => {
      const isSameNode = [node].flat().some((id) => [first.node].flat().includes(id));
      if (!isSameNode || first.atMs < atMs || first.atMs >= untilMs) return 0;
      return skipMs > 0 ? Infinity : driftPpm;
    });
  return {
    isDisturbed: all.some(({ offsetMs, driftPpm, skipMs }) => offsetMs || driftPpm || skipMs),
    driftPpm: Math.max(0, ...all.map((fault) => Math.abs(driftWith(fault)))),
    errorMs: Math.max(
      0,
      ...all.flatMap(({ node, atMs }) => [node].flat().map((id) => errorMsAt(id, atMs))),
    ),
  };
}
