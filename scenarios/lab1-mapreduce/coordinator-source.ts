/** Copies a coordinator's view into the state that invariants and timelines read. */
import { MissingField } from '../../framework/definitions/define/lazy-field.ts';
import type { StateSource } from '../../framework/definitions/define/state-source.ts';
import { strictValue } from '../../framework/definitions/define/strict-values.ts';
import { viewOf } from '../../framework/definitions/recording/layer-call.ts';
import type { Coordinator, CoordinatorView, TaskView } from '../../mapreduce/index.ts';

const NO_TASKS = /* @__PURE__ */ new MissingField(
  'the coordinator exposes no tasks; add a method view() that returns { maps, reduces }, which ' +
    'are lists of { status, workers }',
);
const INVALID_TASK = /* @__PURE__ */ new MissingField(
  "a task in the coordinator's view is not of the form { status, workers }, with the status " +
    '"idle", "running" or "done" and a list of names',
);
const STATUSES: ReadonlySet<unknown> = /* @__PURE__ */ new Set(['idle', 'running', 'done']);

/** Returns the source of a `CoordinatorState`. Each job's coordinator is a group of its own. */
export function coordinatorSource(id: string, coordinator: Pick<Coordinator, 'view'>): StateSource {
  const [mapCopy, reduceCopy] = [new TaskCopy(), new TaskCopy()];
  const view = (): CoordinatorView | undefined => viewOf(coordinator);
  const read: StateSource['read'] = (old) => {
    const live = view();
    if (!Array.isArray(live?.maps) || !Array.isArray(live.reduces)) return NO_TASKS;
    const [maps, reduces] = [mapCopy.of(live.maps), reduceCopy.of(live.reduces)];
    if (maps === undefined || reduces === undefined) return INVALID_TASK;
    return maps === old?.['maps'] && reduces === old['reduces'] ? old : { maps, reduces };
  };
  return { id, component: 'coordinator', group: id, fieldNames: ['maps', 'reduces'], read, view };
}

/** Copies the tasks of one phase. Unchanged tasks are shared with the previous copy. */
class TaskCopy {
  private copy: readonly TaskView[] | undefined = undefined;
  /** Rows are much faster to compare than strict tasks. */
  private readonly rows: (TaskView & { readonly task: TaskView })[] = [];

  /** Returns the same list while the tasks stay the same, and undefined if one is invalid. */
  of(live: readonly TaskView[]): readonly TaskView[] | undefined {
    const { rows } = this;
    for (let i = 0; i < live.length; i++) {
      const { status, workers }: Partial<TaskView> = live[i] ?? {};
      if (!STATUSES.has(status) || !Array.isArray(workers)) return undefined;
      if (isTask(rows[i], status, workers)) continue;
      if (!workers.every((id) => typeof id === 'string')) return undefined;
      const task = strictValue({ status: status!, workers: strictValue<string[]>([...workers]) });
      rows[i] = { status: status!, workers: [...workers], task };
      this.copy = undefined;
    }
    if (rows.length > live.length) this.copy = undefined;
    rows.length = live.length;
    return (this.copy ??= strictValue(rows.map(({ task }) => task)));
  }
}

function isTask(task: TaskView | undefined, status: unknown, workers: readonly unknown[]): boolean {
  if (task === undefined || task.status !== status) return false;
  return task.workers.length === workers.length && task.workers.every((id, i) => id === workers[i]);
}
