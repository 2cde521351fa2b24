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
  const { tried, total, isSampled = false } = singleFaults;
  const noun = isSampled ? 'sampled single fault' : 'single fault';
  const share = tried === total ? 'all' : `${many(tried)} of`;
  const singles =
    total === 0 ? 'no single faults' : `${share} ${many(total, noun)} of one schedule`;
  const others = `${many(combinations, 'combination')} of faults`;
  return [
    `${many(runs, 'run')} tried ${singles}, and ${others}`,
    tried > 0 &&
      tried < total &&
      `About ${many(roundedUp((runs * total) / tried))} runs would try every ${noun}${condition}`,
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

/**
 * Names the faults that no run of a search has tried, and says how to turn them on.
 * @param unreached the kinds that are turned on, but that were in no plan
 */
export function untriedText(
  untried: UntriedFaults,
  unreached: readonly string[] = [],
): string | undefined {
  const { off, sparedClients = [], immunePeers = [] } = untried;
  const names = [
    sparedClients.length > 0 && `crashes of clients (${someOf(sparedClients)})`,
    ...off.map((kind) => (kind in MEANINGS ? `${kind} (${MEANINGS[kind]})` : kind)),
    untried.isDiskPerfect && 'the loss of unsynced writes (the disk profile is set to perfect)',
    immunePeers.length > 0 && `any in the messages of ${someOf(immunePeers)}`,
    untried.hasMessagesAfterHeal === true && 'any in the messages after healing',
    unreached.length > 0 && `kinds that are on but were in no run (${unreached.join(', ')})`,
  ].filter((name) => name !== false);
  const settings = [
    off.length > 0 && `turn a kind on in autoFaults, as in { ${off.at(-1)}: true }`,
    sparedClients.length > 0 && 'list the nodes that may crash in autoFaults.crash',
  ].filter((setting) => setting !== false);
  const remedy = settings.length === 0 ? '' : `; ${settings.join(', and ')}`;
  return names.length === 0 ? undefined : `faults not tried: ${names.join(', ')}${remedy}`;
}

/** Lists the first few names, because a scenario may have hundreds of clients. */
function someOf(names: readonly string[]): string {
  const more = names.length > 4 ? ` and ${names.length - 3} more` : '';
  return names.slice(0, more === '' ? undefined : 3).join(', ') + more;
}
