/** Compares and updates the samples of output in the manual, in which "..." marks an omission. */
import { distance } from 'fastest-levenshtein';

/** An excerpt may gain or lose this many lines in one update. */
const MAX_LINES_CHANGED = 5;

const oneLine = (text: string): string => text.replaceAll(/\s+/g, ' ').trim();

/** Returns the excerpts of a sample that the output lacks. Line breaks may differ. */
export function missingExcerpts(sample: string, output: string): string[] {
  return sample.split(/ +\.\.\.\n/).filter((part) => !oneLine(output).includes(oneLine(part)));
}

/**
 * Replaces each outdated excerpt of a sample with the most similar lines of the output. An excerpt
 * stays if half of it would change, because the output then no longer shows the same thing.
 */
export function updatedSample(sample: string, output: string): string {
  // A wrapped row of a report continues in its second column, and is never cut.
  const rowsOf = (text: string): string[] => text.split(/(?<=\n)(?! {11}\S)/);
  const rows = rowsOf(output.replace(/(?<=simulated\s+in)\s+\S+\s+m?s/, ' ...'));
  const update = (excerpt: string): string => {
    if (missingExcerpts(excerpt, output).length === 0) return excerpt;
    const maxRows = rowsOf(excerpt).length + MAX_LINES_CHANGED;
    let best = { text: excerpt, edits: oneLine(excerpt).length / 2 };
    for (const [start, row] of rows.entries()) {
      if (row.trim() === '') continue;
      for (let count = 1; count <= maxRows; count++) {
        const text = rows.slice(start, start + count).join('');
        const edits = distance(oneLine(text), oneLine(excerpt));
        if (edits < best.edits) best = { text, edits };
      }
    }
    return best.text;
  };
  return sample
    .split(/^( +\.\.\.\n)/m)
    .map(update)
    .join('');
}
