import type { StoryItem, StoryKind } from './story.ts';

/** A placeholder for consecutive lines that are collapsed in the story, the summary of a run. */
export interface FoldedLines {
  readonly kind: 'rest';
  /** The index of the trace record that the first collapsed line describes. */
  readonly record: number;
  readonly timeUs: number;
  readonly count: number;
}

export type StoryLine = StoryItem | FoldedLines;

/** The kinds of line in a run's summary that can be so frequent that they bury all others. */
const FREQUENT_KINDS: ReadonlySet<StoryKind> = new Set(['commit', 'message', 'log']);
const MAX_UNFOLDED = 60;
/**
 * The number of lines that stay visible when the first sequence of frequent lines is
 * collapsed. Each later sequence keeps `LATER_VISIBLE` lines.
 */
const FIRST_VISIBLE = 12;
const LATER_VISIBLE = 2;

/**
 * Shortens a run's summary. Each long sequence of frequent lines, such as messages, is collapsed
 * after its first few lines.
 * @param hidden the kinds of line to omit
 * @param unfolded the sequences that the user has expanded, each by its first collapsed record
 */
export function foldStory(
  story: readonly StoryItem[],
  hidden: ReadonlySet<string>,
  unfolded: ReadonlySet<string>,
): readonly StoryLine[] {
  const shown = story.filter(({ kind }) => !hidden.has(kind));
  const isFrequent = ({ kind }: StoryItem): boolean => FREQUENT_KINDS.has(kind);
  if (shown.filter(isFrequent).length <= MAX_UNFOLDED) return shown;
  const lines: StoryLine[] = [];
  let visible = FIRST_VISIBLE;
  for (let i = 0; i < shown.length;) {
    let end = i;
    while (end < shown.length && isFrequent(shown[end]!)) end++;
    const first = shown[i + visible];
    // Folding a single line would save nothing.
    if (end - i > visible + 1 && first !== undefined && !unfolded.has(String(first.record))) {
      const { record, timeUs } = first;
      lines.push(...shown.slice(i, i + visible), {
        kind: 'rest',
        record,
        timeUs,
        count: end - i - visible,
      });
    } else {
      lines.push(...shown.slice(i, end));
    }
    if (end > i) visible = LATER_VISIBLE;
    // Always show the infrequent line, such as a crash, that ends a sequence of frequent lines.
    if (end < shown.length) lines.push(shown[end]!);
    i = end + 1;
  }
  return lines;
}
