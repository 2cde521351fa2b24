import type { CallRecorder, TraceRecord, TraceSink } from '../../sim/index.ts';

/** A message that was sent in a run. */
export interface SentMessage {
  readonly from: string;
  readonly to: string;
  readonly type: string;
  readonly atUs: number;
}

/** An env call whose effect outlives a crash of its node: a message or a write to the disk. */
export interface DurableStep {
  readonly node: string;
  readonly life: number;
  /** The number of the env call within the incarnation. */
  readonly call: number;
  readonly type: string;
  readonly atUs: number;
}

const DURABLE = /^(send|call|request|reply|disk\.(save|write|append|fsync|flush|rename|remove))$/;

/** Limits the memory for a long run. Faults are aimed at its first messages and steps. */
const MAX_OBSERVED = 50_000;

/** Records what a run does, so that the faults of a later run can be aimed at it. */
export class Observer implements TraceSink {
  readonly messages: SentMessage[] = [];
  readonly steps: DurableStep[] = [];
  /** The durations of the timers that fired, in whole ms. */
  readonly timersMs: Set<number> = new Set();
  /** The time of each event in µs, by its number. */
  private readonly timesUs: number[] = [];
  private nowUs = 0;

  record({ kind, event, cause, timeUs, label, from, to }: TraceRecord): void {
    this.nowUs = timeUs;
    this.timesUs[event] = timeUs;
    if (kind === 'timer') {
      const ms = Math.round((timeUs - (this.timesUs[cause] ?? 0)) / 1000);
      if (ms > 0) this.timersMs.add(ms);
    } else if (kind === 'send' && this.messages.length < MAX_OBSERVED) {
      this.messages.push({ from: from!, to: to!, type: label, atUs: timeUs });
    }
  }

  readonly recordCalls: CallRecorder = (node, life, type, call) => {
    if (this.steps.length >= MAX_OBSERVED || !DURABLE.test(type)) return;
    this.steps.push({ node, life, call, type: `${type} on ${node}`, atUs: this.nowUs });
  };

  entered(): void {}

  restart(): void {
    this.messages.length = 0;
    this.steps.length = 0;
  }
}
