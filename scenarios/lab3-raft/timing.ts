/** The parameters that change the timeouts of the reference implementation. */
import { z } from 'zod';
import type { BrokenAssumption } from '../../framework/harness/define/assumptions.ts';
import type { Plan } from '../../framework/harness/define/plan.ts';
import type { Tester } from '../../framework/harness/define/tester.ts';
import { predates } from '../../framework/harness/define/upgrade.ts';
import { CALL_TIMEOUT_MS } from '../../kvsrv/replicated/clerk.ts';
import { raftOf, raftPorts, type MakeRaft } from '../../raft/index.ts';
import { ELECTION_TIMEOUT_MS } from '../../raft/ports.ts';
import { PlanError } from '../../sim/index.ts';

export interface TimingParams {
  /** A range such as `150..300`, or a number T for the range from T to 2T. */
  readonly electionMs?: string | number | undefined;
  readonly heartbeatMs?: number | undefined;
  /** Only labs 4 and 5 have a clerk. */
  readonly clerkTimeoutMs?: number | undefined;
}

/** The longest timeout, in ms. Several elections must fit into the time for recovery. */
const MAX_MS = 10_000;

const RANGE = `expected a rising range of 1 to ${MAX_MS} ms, such as 150..300`;

/** The schema of a timeout or an interval in ms. */
export const timeoutField: z.ZodOptional<z.ZodInt> = z.int().min(1).max(MAX_MS).optional();

/** The schemas of Raft's {@link TimingParams}, to spread into a scenario's parameters. */
export const timingFields: {
  electionMs: z.ZodOptional<z.ZodType<string | number>>;
  heartbeatMs: z.ZodOptional<z.ZodInt>;
} = {
  electionMs: z
    .union([z.string(), z.number()], RANGE)
    .refine((electionMs) => {
      const [minMs, maxMs] = electionRange({ electionMs });
      return minMs >= 1 && minMs <= maxMs && maxMs <= MAX_MS;
    }, RANGE)
    .optional()
    .describe(
      'election timeouts of the reference Raft in ms, by default ' +
        `${ELECTION_TIMEOUT_MS.join('..')}; one number T stands for T..2T`,
    ),
  heartbeatMs: timeoutField.describe(
    `heartbeat interval of the reference Raft in ms, by default ${raftPorts.heartbeatMs}`,
  ),
};

/** Returns the shortest and the longest election timeout. Both are NaN for invalid text. */
function electionRange({ electionMs }: TimingParams): readonly [number, number] {
  if (electionMs === undefined) return ELECTION_TIMEOUT_MS;
  const [, min, max] = /^(\d+)(?:ms)?(?:\.\.(\d+)(?:ms)?)?$/.exec(String(electionMs)) ?? [];
  return [Number(min), max === undefined ? 2 * Number(min) : Number(max)];
}

/** Returns the factor by which longer timeouts extend the handouts' time limits. */
export function slowdownOf(params: TimingParams): number {
  const elections = electionRange(params)[1] / ELECTION_TIMEOUT_MS[1];
  return Math.ceil(Math.max(elections, (params.clerkTimeoutMs ?? 0) / CALL_TIMEOUT_MS));
}

/** Returns true if a Raft is built from the reference's parts, with the reference's timers. */
function hasReferenceTimers(make: MakeRaft): make is ReturnType<typeof raftOf> {
  const { ports } = make as Partial<ReturnType<typeof raftOf>>;
  const { electionTimeoutMs, heartbeatMs } = raftPorts;
  return ports?.electionTimeoutMs === electionTimeoutMs && ports.heartbeatMs === heartbeatMs;
}

/**
 * Applies a run's {@link TimingParams}, if it has any, to its Raft.
 * @throws PlanError if that Raft chooses its own timeouts
 */
export function withTiming(
  make: MakeRaft,
  { params, plan }: Pick<Tester<unknown, unknown>, 'params' | 'plan'>,
): MakeRaft {
  const timing = params as TimingParams;
  const name = (['electionMs', 'heartbeatMs'] as const).find((key) => timing[key] !== undefined);
  if (name === undefined) return make;
  if (!hasReferenceTimers(make)) {
    throw new PlanError(
      `${name} applies only to the reference Raft, but the Raft of this run has its own ` +
        'timeouts; change them in its code instead',
    );
  }
  const [range, { heartbeatMs = raftPorts.heartbeatMs }] = [electionRange(timing), timing];
  // A restart of the timer can draw an earlier deadline than the one that the server sleeps for. It
  // is at least the shortest timeout away, so a nap of at most that length never misses it.
  const isExact = name === 'electionMs' && !predates(plan, 'chosen election timeouts are exact');
  const maxNapMs = isExact ? range[0] : Infinity;
  return raftOf({
    rules: make.rules,
    ports: {
      ...make.ports,
      heartbeatMs,
      electionTimeoutMs: (env) => env.random.between(...range),
      napMs: (leftMs) => make.ports.napMs(Math.min(leftMs, maxNapMs)),
    },
  });
}

/** Returns the timeouts of a run's Raft, as `--set` spells them, if they are known. */
export function timingOf(make: MakeRaft, params: TimingParams): Record<string, string | number> {
  const { heartbeatMs = raftPorts.heartbeatMs } = params;
  if (!hasReferenceTimers(make)) return {};
  return { electionMs: electionRange(params).join('..'), heartbeatMs };
}

/** Returns the requirements on timing (Raft §5.2, §5.6) that a plan's parameters break. */
export function brokenTiming({ params, faults }: Plan): BrokenAssumption[] {
  const timing: TimingParams = params;
  const [minMs, maxMs] = electionRange(timing);
  const { heartbeatMs = raftPorts.heartbeatMs } = timing;
  // The reliable network takes up to 1 ms per message.
  const delayMs = 1 + Math.max(0, ...faults.map((f) => (f.kind === 'delay' ? f.extraMs[1] : 0)));
  const isUsual = (timing.electionMs ?? timing.heartbeatMs) === undefined;
  const assumptions = [
    [
      isUsual || heartbeatMs + 2 * delayMs < minMs,
      'a heartbeat and its reply fit into an election timeout',
    ],
    [
      isUsual || maxMs - minMs > delayMs,
      'election timeouts differ by more than the delay of a message',
    ],
    // A request takes two round trips, and may first wait for an AppendEntries that is in flight.
    [
      6 * delayMs < (timing.clerkTimeoutMs ?? Infinity),
      "three round trips fit into the clerk's timeout",
    ],
  ] as const;
  return assumptions.flatMap(([holds, message]) => (holds ? [] : { id: message, message }));
}
