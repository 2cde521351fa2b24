import { expect, test } from 'vitest';
import type { StoryItem, StoryKind } from './story.ts';
import { foldStory } from './folded-story.ts';

/** Builds a run's summary. Each `[kind, count]` argument adds `count` lines of that kind. */
function storyOf(...intervals: readonly [kind: StoryKind, count: number][]): StoryItem[] {
  return intervals
    .flatMap(([kind, count]) => Array.from({ length: count }, () => kind))
    .map((kind, record) => ({ kind, record, timeUs: record, who: 's0', text: kind }));
}

/**
 * Collapses a run's summary. Returns the record index of each visible line, and the number of
 * hidden lines for each collapsed part.
 */
function shown(story: readonly StoryItem[], hidden: string[], unfolded: string[]): unknown[] {
  return foldStory(story, new Set(hidden), new Set(unfolded)).map((lines) =>
    lines.kind === 'rest' ? `${lines.count} more` : lines.record,
  );
}

test('long sequences of messages are folded, and the lines between them stay', () => {
  const story = storyOf(['message', 14], ['fault', 1], ['message', 3], ['node', 2], ['log', 70]);
  const first = Array.from({ length: 12 }, (_, i) => i);
  const rest = [14, 15, 16, 17, 18, 19, 20, 21, '68 more'];
  expect(shown(story, [], [])).toEqual([...first, '2 more', ...rest]);
  expect(shown(story, [], ['12'])).toEqual([...first, 12, 13, ...rest]);
  expect(shown(story, ['log'], [])).toEqual(story.slice(0, 20).map(({ record }) => record));
});

test('the first messages stay visible if the story starts with a fault', () => {
  const story = storyOf(['fault', 2], ['message', 70]);
  expect(shown(story, [], [])).toEqual([...Array(14).keys(), '58 more']);
});
