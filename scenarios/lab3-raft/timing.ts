/** The parameters that change the timeouts of the reference implementation. */
import { z } from 'zod';
import type { BrokenAssumption } from '../../framework/harness/define/assumptions.ts';
import type { Plan } from '../../framework/harness/define/plan.ts';
import { CALL_TIMEOUT_MS } from '../../kvsrv/replicated/clerk.ts';
import { raftPorts, type raftOf, type MakeRaft } from '../../raft/index.ts';
import { ELECTION_TIMEOUT_MS } from '../../raft/ports.ts';
import { isBuiltFromParts } from '../../framework/harness/user-code/complete-layers.ts';
import { peakDelayMs } from '../../framework/harness/experiment/regions.ts';

export interface TimingParams {
  /** A range such as `150..300`, or a number T for the range from T to 2T. */
  readonly electionMs?: string | number | undefined;
  readonly heartbeatMs?: number | undefined;
  /** Only labs 4 and 5 have a clerk. */
  readonly clerkTimeoutMs?: number | undefined;
}

/** The timing for which lessons and fixed limits were written. Raft's default may change. */
export const SCRIPTED_TIMING: { readonly heartbeatMs: number } = { heartbeatMs: 100 };

/** The longest timeout, in ms. Several elections must fit into the time for recovery. */
const MAX_MS = 10_000;

const RANGE = `expected a rising range of 1 to ${MAX_MS} ms, such as 150..300`;

/** The schema of a timeout or an interval in ms. */
export const timeoutField: z.ZodInt = z.int().min(1).max(MAX_MS);

/** The schema of {@link TimingParams.electionMs}. */
export const electionField: z.ZodType<string | number> = z
  .union([z.string(), z.number()], RANGE)
  .refine((electionMs) => {
    const [minMs, maxMs] = electionRange({ electionMs });
    return minMs >= 1 && minMs <= maxMs && maxMs <= MAX_MS;
  }, RANGE);

/** Returns the shortest and the longest election timeout. Both are NaN for invalid text. */
export function electionRange({ electionMs }: TimingParams): readonly [number, number] {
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
export function hasReferenceTimers(make: MakeRaft): boolean {
  if (!isBuiltFromParts(make)) return false;
  const { electionTimeoutMs, heartbeatMs } = (make as ReturnType<typeof raftOf>).ports;
  const range = String(Reflect.get(electionTimeoutMs, 'rangeMs'));
  return range === String(ELECTION_TIMEOUT_MS) && heartbeatMs === raftPorts.heartbeatMs;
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
  const delayMs = 1 + peakDelayMs(faults);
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
  return assumptions.flatMap(([holds, message]) =>
    holds ? [] : { id: message, message, protects: { progress: true } },
  );
}

/** Like {@link brokenTiming}, for a scenario whose waits and limits do not follow the timeouts. */
export function brokenFixedTiming(plan: Plan): BrokenAssumption[] {
  const { electionMs, heartbeatMs = SCRIPTED_TIMING.heartbeatMs }: TimingParams = plan.params;
  if (electionMs === undefined && heartbeatMs === SCRIPTED_TIMING.heartbeatMs) return [];
  const message =
    "Raft's timeouts are the usual ones, for which this scenario's limits were chosen";
  return [...brokenTiming(plan), { id: message, message }];
}
