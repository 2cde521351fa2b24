/** Tells a trace how the tasks in a coordinator's `view()` change. */
import type { Coordinator, CoordinatorView, TaskView } from '../../mapreduce/index.ts';
import type { World } from '../../sim/index.ts';
import {
  traceLayerCall,
  traceViewChange,
  tryView,
  type ViewedItem,
} from '../../framework/definitions/recording/layer-call.ts';
import { coordinatorSource } from './coordinator-source.ts';

/**
 * All tasks are read after each event, so a larger job would take time in proportion to their
 * square.
 */
const MAX_TASKS = 300;

type Task = Pick<TaskView, 'workers'> & { readonly status: string };
type Tasks = Readonly<Record<keyof CoordinatorView, readonly Task[]>>;

const UNKNOWN: Task = { status: 'unknown', workers: [] };

/** Follows the coordinator until it crashes. Does nothing without a trace or a valid view. */
export function traceTasks(
  world: World,
  id: string,
  coordinator: Coordinator,
  tasks: number,
): void {
  if (!world.kernel.isTraced || coordinator.view === undefined) return;
  if (tasks > MAX_TASKS) {
    const name = `starts a job of ${tasks} tasks, which are too many to show their states`;
    return traceLayerCall(world, id, () => ({ name }));
  }
  const source = coordinatorSource(id, coordinator);
  const read = (): Partial<CoordinatorView> =>
    tryView(world, () => source.read(undefined) as Partial<CoordinatorView>) ?? {};
  let last: Tasks = { maps: [], reduces: [] };
  world.addInspector(id, () => {
    // While the view cannot be read, the last known status of a task may be wrong.
    const { maps = last.maps.map(() => UNKNOWN), reduces = last.reduces.map(() => UNKNOWN) } =
      read();
    traceViewChange(world, id, [
      ...changedTasks('map task', last.maps, maps),
      ...changedTasks('reduce task', last.reduces, reduces),
    ]);
    last = { maps, reduces };
  });
}

function changedTasks(kind: string, before: readonly Task[], after: readonly Task[]): ViewedItem[] {
  if (before === after) return [];
  return after.flatMap((task, id) => {
    const old = before[id];
    return task === old ? [] : { kind, id, before: old && phraseOf(old), after: phraseOf(task) };
  });
}

function phraseOf({ status, workers }: Task): string {
  if (workers.length === 0) return status;
  return `${status} ${status === 'done' ? 'by' : 'on'} ${workers.join(' and ')}`;
}
