/** Keeps a violation of linearizability from being blamed on a workload that never promised it. */
import path from 'node:path';
import type { AnyModel, HistoryWarning } from '../../../porcupine-ts/index.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';

export const EVENTUAL_WORKLOADS: string =
  "Faultlab cannot check Maelstrom's g-set, g-counter and pn-counter workloads, which promise " +
  'only eventual consistency';

/** Matches the folder in which Maelstrom stores the results of such a workload. */
const EVENTUAL_STORE = /[\\/]store[\\/](g-set|g-counter|pn-counter)[\\/]/;

/**
 * Returns the warnings for a Jepsen history that is not linearizable. The events of a set, counter
 * or queue do not say which guarantee their test demands.
 * @throws UsageError if the file's path shows that the workload is only eventually consistent
 */
export function workloadNotes(file: string, { name }: AnyModel): HistoryWarning[] {
  if (name === 'queue') {
    const message =
      "the model demands a linearizable FIFO queue, whereas Jepsen's total-queue checker allows " +
      'reordered and repeated elements';
    return [{ message }];
  }
  if (name !== 'set' && name !== 'counter') return [];
  const workload = EVENTUAL_STORE.exec(path.resolve(file))?.[1];
  if (workload !== undefined) {
    throw new UsageError(
      `${file} is in the folder of a ${workload} test. ${EVENTUAL_WORKLOADS}. To check the ` +
        'history for linearizability anyway, pass it on standard input',
    );
  }
  const message = `this result matters only if the ${name} is meant to be linearizable. `;
  return [{ message: message + EVENTUAL_WORKLOADS }];
}
