/**
 * Invariants on reported events. An implementation reports the steps of its protocol, such as "I
 * accepted this value", and invariants check those reports. They never read the implementation's
 * fields, so they work for any implementation of a contract.
 */
import { z } from 'zod';
import type { Env, Outcome, Problem } from '../../../sim/index.ts';
import type { Tester } from '../../definitions/define/tester.ts';
import { subjectOfRecords } from '../../definitions/judge/subject.ts';
import { withoutValues } from '../../definitions/define/verdict.ts';
import { turningOff } from '../../definitions/define/check-switches.ts';
import { outcomeReader } from '../../definitions/define/invariant-outcomes.ts';

/** The parameters that turn off some checks. Every system has them. */
export const checkFields: Record<'checkEvents' | 'essentialOnly', z.ZodOptional<z.ZodBoolean>> = {
  essentialOnly: turningOff(
    "safety and costs, apart from the protocol's main idea",
    true,
    z
      .boolean()
      .optional()
      .describe(
        "true turns off the safety and cost checks, except those on the protocol's main idea",
      ),
  ),
  checkEvents: turningOff(
    'the invariants on reported events',
    false,
    z
      .boolean()
      .optional()
      .describe('false turns off the checks on the events that the code under test reports'),
  ),
};

/** Returns true unless a run's parameters turn off the checks on reported events. */
export function checksEvents(params: object): boolean {
  return (params as { readonly checkEvents?: boolean }).checkEvents !== false;
}

/** A step of a protocol that a node reports. A system's contract lists its event types. */
export interface SystemEvent {
  readonly type: string;
}

/** Reports an event to the invariants. It does not affect the run. */
export type Report<Event> = (event: Event) => void;

/** The incarnation that reported an event. */
export interface EventSource {
  readonly node: string;
  readonly incarnation: number;
}

/** Checks one event. Returns true if the invariant holds, and otherwise false or a description. */
export type EventCheck<Event> = (event: Event, source: EventSource) => Outcome;

/** A safety property of the events that nodes report. */
export interface EventInvariant<Event extends SystemEvent, Observer = unknown, Params = unknown> {
  /** The name of the check in results. */
  readonly name: string;
  /**
   * The event types that the invariant needs in order to check a run. An implementation need not
   * report events, so a violation counts only after each of these types has been reported. If a
   * type is never reported, the result says that the invariant was not checked.
   */
  readonly needs: readonly Event['type'][];
  /**
   * True if the system's own nodes report the events, so that the code under test cannot leave them
   * out. The invariant then counts like a check on the history, even if `checkEvents` is false.
   */
  readonly isObserved?: boolean | undefined;
  /** True if a solution may omit one of the needed events without losing points. Default: false. */
  readonly isOptional?: boolean | undefined;
  /** Called once per run. Returns the function that receives every event, in order. */
  start(observer: Observer, t: Tester<Params, unknown>): EventCheck<Event>;
}

interface RunningInvariant<Event extends SystemEvent> {
  readonly name: string;
  readonly isOptional: boolean;
  /** True if the code under test reports the events, which may therefore have any form. */
  readonly isUntrusted: boolean;
  readonly check: EventCheck<Event>;
  readonly problemIn: (outcome: Outcome) => Problem | undefined;
  /** The needed event types that have not been reported yet. */
  readonly missing: Set<string>;
  /**
   * The invariant's first violation. It is not reported until the nodes have reported every event
   * type that the invariant needs.
   */
  problem: Problem | undefined;
  /** Why the invariant is turned off, if it could not read an event of the code under test. */
  unreadable: string | undefined;
}

/** Passes the events of one run to the system's observer and then to its invariants. */
export class EventDispatcher<Event extends SystemEvent, Observer, Params> {
  private readonly t: Tester<Params, unknown>;
  private readonly observer: Observer;
  private readonly invariants: readonly RunningInvariant<Event>[];

  constructor(
    t: Tester<Params, unknown>,
    observer: Observer,
    invariants: readonly EventInvariant<Event, Observer, Params>[],
    isReference: boolean = true,
  ) {
    this.t = t;
    this.observer = observer;
    this.invariants = invariants.map((invariant) => ({
      name: invariant.name,
      isOptional: invariant.isOptional === true,
      isUntrusted: !isReference && invariant.isObserved !== true,
      check: invariant.start(observer, t),
      problemIn: outcomeReader(invariant.name, (message) => t.refuse(message)),
      missing: new Set(invariant.needs),
      problem: undefined,
      unreadable: undefined,
    }));
    t.listInvariants?.(() =>
      this.invariants
        .filter(({ missing, unreadable }) => missing.size === 0 && unreadable === undefined)
        .map(({ name }) => name),
    );
  }

  /** Returns the function with which an incarnation reports its events. */
  reporterFor({ id: node, incarnation }: Env): Report<Event> {
    const source: EventSource = { node, incarnation };
    return (event) => this.dispatch(event, source);
  }

  /** Describes each required invariant whose events were not reported, or could not be read. */
  unchecked(): string[] {
    return this.invariants.flatMap(({ name, missing, isOptional, unreadable }) => {
      if (unreadable !== undefined) return [`${name} (${unreadable})`];
      if (missing.size === 0 || isOptional) return [];
      return [`${name} (no "${[...missing].join('" or "')}" event)`];
    });
  }

  private dispatch(event: Event, source: EventSource): void {
    if (typeof event?.type !== 'string') {
      throw new TypeError(`report() needs an object with a "type", not ${JSON.stringify(event)}`);
    }
    // An observer may reject a malformed event, which is the fault of the node that reported it.
    const observer = this.observer as { onEvent?(event: Event, source: EventSource): void };
    observer?.onEvent?.(event, source);
    for (const invariant of this.invariants) {
      const { name, missing, unreadable } = invariant;
      if (unreadable !== undefined) continue;
      if (missing.size > 0) missing.delete(event.type);
      const problem = (invariant.problem ??= withSubject(
        this.t.checking(() => checkEvent(invariant, event, source)),
        event,
        source,
      ));
      if (problem !== undefined && missing.size === 0) this.t.expect(name, false, () => problem);
    }
  }
}

/**
 * Passes an event to an invariant. A TypeError suggests that this event or an earlier one lacks a
 * field, but does not prove it. The invariant is therefore turned off, and no node is blamed.
 */
function checkEvent<Event extends SystemEvent>(
  invariant: RunningInvariant<Event>,
  event: Event,
  source: EventSource,
): Problem | undefined {
  try {
    return invariant.problemIn(invariant.check(event, source));
  } catch (error) {
    if (!invariant.isUntrusted || !(error instanceof TypeError)) throw error;
    invariant.unreadable = `a "${event.type}" event or an earlier one does not match the contract`;
    return undefined;
  }
}

/** Unless a problem names its subject, it is about the data of the event that revealed it. */
function withSubject(
  problem: Problem | undefined,
  event: SystemEvent,
  { node }: EventSource,
): Problem | undefined {
  if (problem === undefined) return undefined;
  const named =
    typeof problem === 'string' ? { kind: withoutValues(problem), message: problem } : problem;
  return { subject: subjectOfRecords([{ node }, event]), ...named };
}
