/** Chooses between a quick grade and a scored one. */
import { UsageError } from '../../../framework/common/usage-error.ts';

/**
 * A quick grade runs each official test once, limits the time for Faultlab's scenarios, and has no
 * score. A scored grade runs every test with a fixed number of seeds.
 */
export type GradeMode = 'quick' | 'scored';

/** The options of `grade` that the mode depends on. */
export interface ModeOptions {
  readonly quick?: boolean;
  readonly onlyFailed?: boolean;
  readonly seeds?: string;
  readonly count?: string;
  readonly duration?: string;
  readonly csv?: string;
  readonly json?: boolean;
}

/**
 * Returns the mode of a grade. One Go solution gets a quick grade, unless an option asks for a
 * score. `--json` asks for one only without `--quick`, because scripts read the score from it.
 * @throws UsageError if the options ask for both modes
 */
export function chooseMode(options: ModeOptions, isOneGoSolution: boolean): GradeMode {
  const { quick = false, onlyFailed = false, json = false, seeds, count, duration, csv } = options;
  const hasScoreOption = [seeds, count, duration, csv].some((value) => value !== undefined);
  if (quick && !isOneGoSolution) throw new UsageError('--quick needs one Go solution');
  if (!quick && !onlyFailed)
    return isOneGoSolution && !hasScoreOption && !json ? 'quick' : 'scored';
  if (!hasScoreOption) return isOneGoSolution ? 'quick' : 'scored';
  throw new UsageError(
    `${quick ? '--quick' : '--only-failed'} cannot be combined with ` +
      '--count, --seeds, --duration or --csv',
  );
}
