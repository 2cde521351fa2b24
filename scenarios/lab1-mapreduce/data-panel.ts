/** Shows the data that flows through a job: what each task reads and what it emits. */
import type { DataRow, Panel, Tester } from '../../framework/authoring/index.ts';
import { partitionOf, type Application } from '../../mapreduce/index.ts';
import { inputName } from './inputs.ts';

/** One call of the application's map or reduce function, as the viewer receives it. */
interface Call {
  /** The file of a map call, or the key of a reduce call. */
  readonly subject: string;
  /** The values of a reduce call. */
  readonly values?: string;
  readonly result: string;
}

/** The maximum number of map tasks, and of reduce tasks, that a panel shows. */
export const MAX_TASKS = 10;
const MAX_CELL_LENGTH = 44;

function shorten(text: string): string {
  return text.length <= MAX_CELL_LENGTH ? text : `${text.slice(0, MAX_CELL_LENGTH - 3)}...`;
}

/** Wraps an application so that the viewer sees the calls of its map and reduce functions. */
export function revealing(
  t: Pick<Tester<unknown, unknown>, 'reveal'>,
  app: Application,
): Application {
  return {
    ...app,
    map(file, content) {
      const pairs = app.map(file, content);
      if (!Array.isArray(pairs)) return pairs;
      t.reveal('map calls', '', (): Call => {
        const result = pairs.map(({ key, value }) => `${key} ${value}`).join(', ');
        return { subject: file, result: shorten(result) };
      });
      return pairs;
    },
    reduce(key, values) {
      const result = app.reduce(key, values);
      if (typeof result !== 'string') return result;
      t.reveal('reduce calls', '', (): Call => ({
        subject: key,
        values: values.join(),
        result,
      }));
      return result;
    },
  };
}

/** The panel with one row per task, for scenarios that use {@link revealing}. */
export const dataPanel: Panel<object> = {
  kind: 'table',
  title: 'Data',
  isObserved: true,
  caption: 'Map emits pairs of a key and a value. Reduce gets all the values of one key.',
  read(state) {
    const job = state.node('');
    const [inputs = []] = job.revealed<readonly string[]>('inputs');
    const mapCalls = job.revealed<Call>('map calls');
    const maps = inputs.slice(0, MAX_TASKS).map((content, task): DataRow => {
      const call = mapCalls.find(({ subject }) => subject === inputName(task));
      return { id: `map ${task}`, cells: [`"${shorten(content.trim())}"`, call?.result ?? ''] };
    });
    const tasks = Number(state.params['reduces']);
    // A task that runs twice repeats its calls, so keep one call per key.
    const byKey = new Map(job.revealed<Call>('reduce calls').map((call) => [call.subject, call]));
    const reduces = Array.from({ length: Math.min(MAX_TASKS, tasks) }, (_, task): DataRow => {
      const calls = [...byKey.values()].filter(
        ({ subject }) => partitionOf(subject, tasks) === task,
      );
      const list = (textOf: (call: Call) => string): string =>
        shorten(calls.map(textOf).join(', '));
      const cells = [
        list(({ subject, values }) => `${subject} [${values}]`),
        list(({ subject, result }) => `${subject} ${result}`),
      ];
      return { id: `reduce ${task}`, cells };
    });
    return { columns: ['task', 'reads', 'emits'], rows: [...maps, ...reduces] };
  },
};
