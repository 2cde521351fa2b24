/**
 * Checks snapshots without reported events. The snapshot of an epoch must be explained by a read
 * that took place at the instant at which the epoch service ended that epoch.
 */
import {
  bankModel,
  type Check,
  type Cluster,
  type HistoryLine,
  linearizable,
} from '../../framework/authoring/index.ts';
import type { ChardonnayObserver, Snapshot } from './observer.ts';

const search = linearizable(bankModel);

export const snapshotsShowEpochs: Check<Cluster<ChardonnayObserver>> = {
  name: 'a snapshot shows the end of an epoch that is over',
  description: 'a snapshot equals a read at the instant at which its epoch ended',
  judge(run, cluster) {
    const { snapshots, epochStartsUs } = cluster.observer;
    const problem = epochProblem(snapshots);
    if (problem !== undefined) return { verdict: 'violation', class: 'safety', ...problem };
    if (snapshots.length === 0) return undefined;
    const history = withSnapshots(run.history, snapshots, epochStartsUs);
    const finding = search.judge({ ...run, history }, cluster);
    // If the transactions are wrong even without the snapshots, the workload's check says so.
    if (finding === undefined || search.judge(run, cluster) !== undefined) return undefined;
    const message = `with each snapshot as a read at the end of its epoch, ${finding.message}`;
    return { ...finding, message };
  },
};

function epochProblem(
  snapshots: readonly Snapshot[],
): { message: string; kind: string } | undefined {
  const firstValues = new Map<number, string>();
  for (const { epoch, values, calledIn, returnedIn } of snapshots) {
    if (!Number.isInteger(epoch) || epoch < calledIn - 1 || epoch >= returnedIn) {
      const message =
        `a snapshot read that was called in epoch ${calledIn} and returned in epoch ` +
        `${returnedIn} named the epoch ${epoch}, which is too old or was not over`;
      return { message, kind: 'a snapshot names a wrong epoch' };
    }
    const [text, first = text] = [values.join(', '), firstValues.get(epoch)];
    firstValues.set(epoch, first);
    if (text === first) continue;
    const message = `one snapshot of epoch ${epoch} returned ${first}, and another one ${text}`;
    return { message, kind: 'two snapshots of one epoch differ' };
  }
  return undefined;
}

/** The factor by which the history's logical times are spread out, to make room for snapshots. */
const SPREAD = 4;

/** Returns the history with one more read for each snapshot, placed at the end of its epoch. */
function withSnapshots(
  history: readonly HistoryLine[],
  snapshots: readonly Snapshot[],
  epochStartsUs: readonly number[],
): HistoryLine[] {
  const lines = history.map((line): HistoryLine => {
    const { invoked, completed } = line;
    const end = completed === undefined ? {} : { completed: SPREAD * completed };
    return { ...line, invoked: SPREAD * invoked, ...end };
  });
  const events = lines
    .flatMap(({ invoked, invokedUs, completed, completedUs }) => [
      { at: invoked, us: invokedUs },
      ...(completed === undefined ? [] : [{ at: completed, us: completedUs! }]),
    ])
    .toSorted((a, b) => a.at - b.at);
  const reads = withoutRepeats(snapshots).map(({ epoch, keys, values }, i): HistoryLine => {
    const us = epochStartsUs[epoch + 1]!;
    const after = events.findLast((event) => event.us < us)?.at ?? -SPREAD;
    const before = events.find((event) => event.us > us)?.at ?? (events.at(-1)?.at ?? 0) + SPREAD;
    return {
      id: history.length + i,
      client: `snapshot of epoch ${epoch}`,
      status: 'ok',
      input: { op: 'snapshot', steps: keys.map((key) => ({ key })) },
      output: { values },
      invoked: after + 1,
      completed: before - 1,
      invokedUs: us,
      completedUs: us,
    };
  });
  return [...lines, ...reads];
}

/** Keeps one snapshot per epoch, and only the first and last of consecutive equal snapshots. */
function withoutRepeats(snapshots: readonly Snapshot[]): Snapshot[] {
  const byEpoch = new Map(snapshots.map((snapshot) => [snapshot.epoch, snapshot]));
  const sorted = [...byEpoch.values()].toSorted((a, b) => a.epoch - b.epoch);
  const texts = sorted.map(({ values }) => values.join());
  return sorted.filter((_, i) => texts[i] !== texts[i - 1] || texts[i] !== texts[i + 1]);
}
