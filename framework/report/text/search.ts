/** Words the result of a search for faults, for the commands and for `testProperty`. */
import type { AutoFaultKind, UntriedFaults } from '../../definitions/define/auto-faults.ts';
import type { SearchExtent } from '../../definitions/define/search-extent.ts';

/** A search with fewer runs than this has tried each strategy only a few times. */
export const FEW_RUNS = 200;

/** Formats a count with separators of thousands, because a search has large counts. */
function many(count: number, noun?: string): string {
  const digits = String(count).replaceAll(/\B(?=(\d{3})+$)/g, ',');
  return noun === undefined ? digits : `${digits} ${noun}${count === 1 ? '' : 's'}`;
}

/**
 * Says how far a search has got, or at which run it found its first failure.
 * @param condition what else it takes to try every single fault. Default: nothing
 */
export function extentText(
  { runs, singleFaults, combinations, failedRun }: SearchExtent,
  condition: string = '',
): string {
  if (failedRun !== undefined)
    return `first failure found at run ${many(failedRun)} of ${many(runs)}`;
  const { tried, total, excluded = [] } = singleFaults;
  const share = tried === total ? 'all' : `${many(tried)} of`;
  const singles =
    total === 0 ? 'no single faults' : `${share} ${many(total, 'single fault')} of one schedule`;
  const others = `${many(combinations, 'combination')} of faults`;
  return [
    `${many(runs, 'run')} tried ${singles}, and ${others}`,
    tried > 0 &&
      tried < total &&
      `About ${many(roundedUp((runs * total) / tried))} runs would try every single fault` +
        condition,
    excluded.length > 0 && `Not tried as single faults: ${excluded.join(', ')}`,
  ]
    .filter((sentence) => sentence !== false)
    .join('. ');
}

/** Rounds an estimate up to two significant digits. */
function roundedUp(estimate: number): number {
  const unit = 10 ** Math.max(0, String(Math.ceil(estimate)).length - 2);
  return unit * Math.ceil(estimate / unit);
}

/**
 * Returns the warning for a search that has passed with fewer than {@link FEW_RUNS} runs.
 * @param remedy says how to get a longer search, and starts with a verb
 */
export function smallSearchText(runs: number, remedy: string): string {
  const problem = `${many(runs, 'run')} passed, but that is too few to trust`;
  return `${problem}. For a longer search, ${remedy}`;
}

/** Explains the settings whose names do not say what they do. */
const MEANINGS: Partial<Record<AutoFaultKind, string>> = {
  disk: 'I/O errors',
  corruption: 'of files',
  writeback: 'holes in files',
  unsynced: 'torn and reordered writes',
  halfOpen: 'crashes that TCP peers miss',
  reset: 'of TCP connections',
  terminate: 'SIGTERM',
  damage: 'to messages',
};

/** Names the faults that a search has left out, and says how to turn them on. */
export function untriedText({ off, isDiskPerfect, isScripted }: UntriedFaults): string | undefined {
  if (isScripted === true)
    return 'faults not tried: any but those that the scenario injects; to add more, set autoFaults';
  const names = off.map((kind) => (kind in MEANINGS ? `${kind} (${MEANINGS[kind]})` : kind));
  const parts = [
    off.length > 0 &&
      `${names.join(', ')}; turn each on in autoFaults, as in { ${off.at(-1)}: true }`,
    isDiskPerfect && 'the loss of unsynced writes, because the disk profile is set to perfect',
  ].filter((part) => part !== false);
  return parts.length === 0 ? undefined : `faults not tried: ${parts.join('. Also not tried: ')}`;
}
