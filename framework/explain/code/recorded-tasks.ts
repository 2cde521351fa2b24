/**
 * Finds the suspended tasks of a stall in its recording. A browser needs this, because it has no
 * hooks on promises. A recording cannot prove that a task is stuck, and names fewer kinds of wait.
 */
import { functionNameAt } from '../../definitions/recording/recording.ts';
import {
  awaitedCall,
  isPolling,
  type Task,
  type TaskFrame,
} from '../../definitions/recording/task.ts';
import type { DependencyGraph, GraphStep } from './graph.ts';
import { suspendedStacks } from './pending-calls.ts';

const WAITS = { lock: 'a mutex', condition: 'the signal of a condition' } as const;

/** One suspended call of an async function. */
interface Call {
  /** All of its recorded waits. The last one has not ended. */
  readonly waits: readonly GraphStep[];
  /** The times in µs at which it has reached the site of that last wait. */
  readonly roundsUs: readonly number[];
}

const timeOf = ({ event }: GraphStep): number => event.record.timeUs;

/** Returns the tasks whose waits are in the recorded part of a run that has ended at `endUs`. */
export function recordedTasks(graph: DependencyGraph, endUs: number): Task[] {
  return suspendedStacks(graph)
    .filter(([step]) => step!.site.kind === 'wait')
    .map((steps): Task => {
      const calls = steps.toReversed().map((step) => callOf(graph, step));
      const wait = steps[0]!;
      const loopAt = isTimed(graph, wait) ? calls.findIndex((one) => polls(one, endUs)) : -1;
      const loop = calls[loopAt];
      return {
        node: wait.event.node ?? '',
        frames: calls.slice(0, loop && loopAt + 1).map((one) => frameOf(graph, one, one === loop)),
        sinceUs: loop?.roundsUs[0] ?? timeOf(wait),
        waitsFor: WAITS[wait.site.awaits as keyof typeof WAITS] ?? awaitedCall(wait.site.text),
        state: loop ? 'polling' : 'waiting',
      };
    });
}

function callOf(graph: DependencyGraph, step: GraphStep): Call {
  const waits = graph.siblingsOf(step).filter(({ site }) => site.kind === 'wait');
  return { waits, roundsUs: waits.filter(({ site }) => site === waits.at(-1)!.site).map(timeOf) };
}

/** Returns true if a timer or a reply has last ended a wait at this line, and no other task has. */
function isTimed({ steps }: DependencyGraph, { site }: GraphStep): boolean {
  const isEnd = ({ site: { kind, file, line } }: GraphStep): boolean =>
    kind === 'resume' && file === site.file && line === site.line;
  return ['timer', 'answer'].includes(steps.findLast(isEnd)?.event.record.kind ?? '');
}

function polls({ roundsUs }: Call, nowUs: number): boolean {
  const longestUs = roundsUs.reduce((max, us, i) => Math.max(max, us - (roundsUs[i - 1] ?? us)), 0);
  return isPolling({ count: roundsUs.length, lastUs: roundsUs.at(-1)!, longestUs }, nowUs);
}

function frameOf(graph: DependencyGraph, { waits, roundsUs }: Call, isLoop: boolean): TaskFrame {
  const last = waits.at(-1)!;
  const round = isLoop ? waits.filter((one) => timeOf(one) >= roundsUs.at(-2)!) : [last];
  const start = graph.functionOf(last);
  return {
    name: start === undefined ? last.site.within : (functionNameAt(start) ?? ''),
    path: graph.recording.files[last.site.file]!.path,
    lines: [...new Set(round.map(({ site }) => site.line))].toSorted((a, b) => a - b),
    count: 1,
  };
}
