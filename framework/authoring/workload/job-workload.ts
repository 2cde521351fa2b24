/** A workload for systems that run programs: each result must equal that of a sequential run. */
import { z } from 'zod';
import { type Env, LaterReply } from '../../../sim/index.ts';
import type { Hint } from '../../pack/pack.ts';
import type { Check } from '../../definitions/define/check.ts';
import { drawClients, remainingIntents } from '../../definitions/define/clients.ts';
import { sleepUntil, startField } from '../../definitions/define/follow-faults.ts';
import { loadOfClient, type Workload } from './workload.ts';
import { jsonText } from '../../common/value-text.ts';
import { isSameJson, plainJson } from '../../../sim/network/canonical-json.ts';

/** One execution of a program. */
export interface Job {
  /** A name that is unique within the run, such as `c0.1`. */
  readonly id: string;
  readonly program: string;
  /** The number from which the program generates its input. */
  readonly seed: number;
  /** The program's degree of parallelism, such as its number of partitions. */
  readonly width: number;
}

/** The final state of a job: its result, or an error that names the task that failed. */
export type JobOutcome = { readonly value: unknown } | { readonly error: string };

/** Submits a job and waits for its outcome. */
export type SubmitJob = (job: Job) => Promise<JobOutcome>;

/** The parameters of {@link jobWorkload}. */
export interface JobLoad {
  readonly clients: number;
  /** The number of jobs per client. */
  readonly operations: number;
  readonly thinkMs: number;
  readonly program: string;
  readonly width: number;
}

/** The programs of a system. */
export interface JobPrograms {
  /** The names of all programs. */
  readonly names: readonly string[];
  /**
   * The programs from which clients pick at random, unless the scenario parameter `program` selects
   * a single one.
   */
  readonly mix: readonly string[];
  /** Runs a job on one machine, without the system under test. */
  runSequentially(job: Job): JobOutcome;
}

const CHECK = 'results equal those of a sequential run';

const hint: Hint = {
  checks: [CHECK],
  guarantee: 'a job returns what one machine would have computed',
  source: "the system's handout",
  tests: [],
  questions: [
    'Can a task run although one of its inputs is missing or incomplete?',
    'What happens if two attempts of one task both finish?',
    "Is the error of a user's function passed on unchanged?",
  ],
};

/** Returns a workload whose clients submit jobs, one at a time. */
export function jobWorkload(programs: JobPrograms): Workload<JobLoad, SubmitJob> {
  const intent = z.strictObject({
    op: z.enum(programs.names),
    seed: z.int().min(0).max(1_000_000),
    thinkMs: z.number().min(0).default(0),
    atMs: startField,
  });
  return {
    params: {
      clients: z.int().min(1).max(100).default(6).describe('number of clients'),
      operations: z.int().min(1).default(6).describe('number of jobs per client'),
      thinkMs: z.int().min(0).default(300).describe('longest pause before a job, in ms'),
      program: z
        .enum(['mix', ...programs.names])
        .default('mix')
        .describe('program that the clients run'),
      width: z
        .int()
        .min(1)
        .max(10_000)
        .default(3)
        .describe('number of parallel tasks in each step of a job'),
    },
    checks: [sequentialResults(programs)],
    hints: [hint],
    drawClients: (stream, params, needs) =>
      drawClients(stream, params.clients, (random, i) => {
        const { operations, thinkMs } = loadOfClient({ ...params, keys: 1 }, i, needs);
        return Array.from({ length: operations }, () => ({
          op: params.program === 'mix' ? random.pick(programs.mix) : params.program,
          seed: random.below(1000),
          thinkMs: random.between(0, thinkMs),
        }));
      }),
    // Jobs with different names then compute the same results from the same input.
    repeat: (drawn) => ({ ...drawn, seed: 0 }),
    addClient(t, client, connect) {
      const intents = t.intentsOf(client, intent);
      t.addClient(client.id, async (env) => {
        const submit = connect(env);
        for (const [i, { op, seed, thinkMs, atMs }] of remainingIntents(intents)) {
          await env.sleep(thinkMs);
          await sleepUntil(env, atMs);
          const job = { id: `${client.id}.${i}`, program: op, seed, width: t.params.width };
          const outcome = await t.record(env, job, () => submit(job), undefined, `job ${op}`);
          if ('error' in outcome) t.count('failed jobs');
        }
      });
    },
    // Jobs leave no state behind, so there is nothing to read at the end.
    audit: () => Promise.resolve(),
    minimumActivity: ({ clients, operations }) => ({ operations: clients * operations }),
  };
}

function sequentialResults(programs: JobPrograms): Check {
  return {
    name: CHECK,
    description: 'Every job returns the same result or error as a run on one machine.',
    judge({ history }) {
      for (const { status, input, output, client, event } of history) {
        if (status !== 'ok') continue;
        const job = input as Job;
        const [actual, expected] = [output, programs.runSequentially(job)].map((outcome) =>
          plainJson(outcome),
        );
        if (isSameJson(actual, expected)) continue;
        const message =
          `job ${job.id} (${job.program}) returned ${jsonText(actual!, 200)}, but a sequential ` +
          `run returns ${jsonText(expected!, 200)}`;
        const subject = { client, id: job.id, event: event! };
        return { verdict: 'violation', class: 'safety', message, kind: 'wrong result', subject };
      }
      return undefined;
    },
  };
}

/** Returns a client that sends each job to `driver` until it gets the outcome. */
export function jobClient(env: Env, driver: string): SubmitJob {
  return async (job) => {
    for (;;) {
      const outcome = await env.call(driver, 'submit', job, { timeoutMs: 500, backsOff: true });
      if (outcome !== undefined) return outcome as JobOutcome;
      await env.sleep(20);
    }
  };
}

/** Serves {@link jobClient}. It starts each job once, however often the job is submitted. */
export function serveJobs(
  env: Env,
  start: (job: Job, done: (outcome: JobOutcome) => void) => void,
): void {
  const replies = new Map<string, LaterReply<JobOutcome>>();
  env.serve({
    submit(job: Job) {
      const known = replies.get(job.id);
      if (known !== undefined) return known;
      const reply = new LaterReply<JobOutcome>();
      replies.set(job.id, reply);
      start(job, (outcome) => reply.answer(outcome));
      return reply;
    },
  });
}
