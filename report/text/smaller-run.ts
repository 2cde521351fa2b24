/** Says whether the run that a report explains is smaller than the one that has failed. */
import { faultsOf } from '../../harness/shrink/report-budget.ts';
import type { Shrunk } from '../../harness/shrink/shrink-plan.ts';
import type { NotShrunk } from '../../harness/shrink/shrink-run.ts';

const REASONS: Readonly<Record<NotShrunk, string>> = {
  go: 'runs of Go code take too long',
  long: 'it is too long for a quick attempt',
  limit: 'a quick attempt gained little. `faultlab shrink` tries longer',
  minimal: 'no much smaller plan was found that fails too',
};

export function shrinkingText(outcome: Shrunk | NotShrunk): string {
  if (typeof outcome === 'string') return `This run is not shrunk, because ${REASONS[outcome]}.`;
  const { before, after } = outcome;
  const counts = [
    ['event', after.events, before.events],
    ['planned fault', faultsOf(after), faultsOf(before)],
  ] as const;
  const gains = counts
    .filter(([, now, earlier]) => now < earlier)
    .map(([noun, now, earlier]) => `${now} ${noun}${now === 1 ? '' : 's'} instead of ${earlier}`);
  return `This is a shrunk run, with ${gains.join(', and ')}.`;
}
