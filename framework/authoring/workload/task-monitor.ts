/** Observes the calls of users' functions in a system that runs jobs, and draws them as a graph. */
import { CrashSignal, pack } from '../../../sim/index.ts';
import type { Graph, GraphVertex, Panel } from '../../pack/panels.ts';
import type { Tester } from '../../definitions/define/tester.ts';
import { jsonText } from '../../common/value-text.ts';
import { canonicalJson, isSameJson, plainJson } from '../../../sim/network/canonical-json.ts';

/** One execution of a task. */
export interface TaskRun {
  /** The task's name, as `JOB/STEP`. All attempts have the same name. */
  readonly name: string;
  readonly node: string;
  /** The names of the tasks that precede this one in the graph. */
  readonly parents: readonly string[];
}

/**
 * Calls a user's function and returns a copy of its result. If the function throws, or its result
 * cannot be sent in a message, returns an error that names the task.
 */
export function callTask<T>(name: string, call: () => T): { value: T } | { error: string } {
  try {
    return { value: pack(call()).value as T };
  } catch (error) {
    if (error instanceof CrashSignal) throw error;
    return {
      error: `task ${name} failed: ${error instanceof Error ? error.message : String(error)}`,
    };
  }
}

/** Counts the executions of tasks, and asserts that equal inputs give equal results. */
export class TaskMonitor {
  /** The nodes that have run each task, in order, by the task's name. */
  readonly nodesByTask: Map<string, string[]> = new Map();
  private readonly results = new Map<string, string>();
  private readonly t: Tester<unknown, unknown>;

  constructor(t: Tester<unknown, unknown>) {
    this.t = t;
  }

  /** Records an execution. `input` and `result` are compared as JSON. */
  record(run: TaskRun, input: unknown, result: unknown): void {
    const { t } = this;
    const nodes = this.nodesByTask.get(run.name) ?? [];
    this.nodesByTask.set(run.name, [...nodes, run.node]);
    t.count('tasks');
    if (nodes.length > 0) t.count('repeated tasks');
    t.reveal('tasks', '', () => run);
    const key = `${run.name} ${canonicalJson(input)}`;
    const text = plainJson(result);
    const first = this.results.get(key) ?? text;
    this.results.set(key, first);
    t.expect('tasks are deterministic', isSameJson(first, text), () => ({
      kind: 'a task is not deterministic',
      message:
        `task ${run.name} returned ${jsonText(first, Infinity)} and later ` +
        `${jsonText(text, Infinity)} for the same input. Recovery runs tasks again, so their ` +
        'functions must be deterministic',
    }));
  }
}

/** The graph panel shows at most this many tasks. */
const MAX_VERTICES = 40;

/** Returns a panel with the tasks of the most recently active job, from a {@link TaskMonitor}. */
export function taskGraphPanel(title: string): Panel {
  return {
    kind: 'graph',
    title,
    caption: 'tasks of the latest job and where they ran; orange = computed again',
    read: (state) => taskGraph(state.node('').revealed<TaskRun>('tasks')),
  };
}

function taskGraph(runs: readonly TaskRun[]): Graph {
  const prefix = `${runs.at(-1)?.name.split('/')[0]}/`;
  const vertices = new Map<string, GraphVertex>();
  const edges = [];
  for (const { name, node, parents } of runs) {
    if (!name.startsWith(prefix)) continue;
    const earlier = vertices.get(name);
    if (earlier === undefined && vertices.size === MAX_VERTICES) continue;
    if (earlier === undefined) edges.push(...parents.map((from) => ({ from, to: name })));
    vertices.set(name, {
      id: name,
      label: name.slice(prefix.length),
      detail: earlier === undefined ? node : `${node} again`,
      tone: earlier === undefined ? 'quiet' : 'warn',
    });
  }
  return { vertices: [...vertices.values()], edges };
}
