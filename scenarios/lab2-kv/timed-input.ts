/** Copies the times of an operation into its input, because a model sees nothing else. */
import type { VersionedKvInput } from '../../porcupine-ts/index.ts';
import type { HistoryLine } from '../../framework/definitions/define/history.ts';

/** True times in ms. A pending operation has only the time of its call. */
export interface Times {
  readonly callMs: number;
  readonly returnMs?: number;
  /** How far the clocks may have gone wrong by the time of the return. */
  readonly errorMs?: number;
}

export type TimedInput = VersionedKvInput & { readonly times: Times };

/** The fields that a run's history and a saved one have in common. */
export type TimedLine = Pick<HistoryLine, 'invokedUs' | 'completedUs' | 'tags'>;

/** Returns the tags with which a line records the clocks' error at its return. */
export function clockTags(clockErrorUs: number): NonNullable<TimedLine['tags']> {
  return { clockErrorUs };
}

export function timesOf({ invokedUs, completedUs, tags }: TimedLine): Times {
  const callMs = invokedUs / 1000;
  if (completedUs === undefined) return { callMs };
  const errorMs = Number(tags?.['clockErrorUs'] ?? 0) / 1000;
  return { callMs, returnMs: completedUs / 1000, errorMs };
}

export function withTimes(input: unknown, line: TimedLine): TimedInput {
  return { ...(input as VersionedKvInput), times: timesOf(line) };
}

export function withoutTimes({ times: _times, ...input }: TimedInput): VersionedKvInput {
  return input;
}
