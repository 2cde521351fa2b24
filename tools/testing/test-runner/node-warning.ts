import type { SweepSummary } from '../../../framework/harness/sweep/summary.ts';
import { passNotes } from '../../../framework/report/text/run.ts';

const printed = new Set<string>();

/**
 * Prints a warning once, because a property makes the same call many times.
 * @param key identifies the warning, if its text varies. Default: the text
 */
export function warnOnce(text: string, key: string = text): void {
  if (!printed.has(key)) process.emitWarning(text, 'Faultlab');
  printed.add(key);
}

/** Prints the notes that the command shows next to a pass, which a test would otherwise drop. */
export function warnOfGaps({
  scenario,
  unchecked = [],
  idleFaults,
  warning,
  ...notes
}: Pick<
  SweepSummary,
  'scenario' | 'unchecked' | 'idleFaults' | 'warning' | 'allowed' | 'checkedOnly'
>): void {
  for (const note of passNotes(notes)) warnOnce(`${scenario}: ${note}`);
  for (const what of unchecked) warnOnce(`${scenario}: not checked: ${what}`);
  if (idleFaults !== undefined)
    warnOnce(`${scenario}: these faults had no effect: ${idleFaults.join(', ')}`);
  if (warning === undefined) return;
  const key = scenario + warning.text.replaceAll(/\d+/g, '');
  warnOnce(`${scenario} seed ${warning.seed}: ${warning.text}`, key);
}
