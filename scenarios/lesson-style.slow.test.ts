/** Checks the rules that make the built-in lessons teach. */
import { describe, expect, test } from 'vitest';
import type { LessonStep } from '../framework/pack/lesson.ts';
import { packs } from './catalogue.ts';

const lessons = packs
  .flatMap((pack) => pack.lessons ?? [])
  .filter(({ steps }) => steps[0]!.name !== undefined);

/** The maximum number of words in one paragraph of a step. A longer one needs a second step. */
const MAX_WORDS = 70;
/** Matches the values that workloads generate, such as `c0.1` and `tc0.1.1`. */
const TEST_TOKEN = /\bt?c\d+\.\d+/;

function textsOf({ act, setup, say, ask, cast = [], violation }: LessonStep): string[] {
  const asked = ask ? [ask.question, ...ask.options, ...Object.values(ask.whyNot ?? {})] : [];
  return [act, setup ?? '', say, violation ?? '', ...asked, ...cast.map(({ text }) => text)];
}

describe.each(lessons)('$name', ({ text, steps, challenge }) => {
  test('starts by introducing its nodes, without a question', () => {
    expect(steps[0]!.cast).toBeDefined();
    expect(steps[0]!.ask).toBeUndefined();
  });

  test('gives each step its own name', () => {
    const names = steps.map(({ name = '' }) => name);
    expect(names.filter((name) => !/^[a-z][a-z\d-]*$/.test(name))).toEqual([]);
    expect([...new Set(names)]).toEqual(names);
  });

  test('explains each wrong option', () => {
    for (const { options, answer, whyNot = {} } of steps.flatMap(({ ask }) => ask ?? []))
      expect(Object.keys(whyNot).toSorted()).toEqual(
        options.filter((one) => one !== answer).toSorted(),
      );
  });

  test('tells each violation in its own words', () => {
    const untold = steps.filter(({ reason, violation }) => reason && !violation);
    expect(untold.map(({ act }) => act)).toEqual([]);
  });

  test('has short paragraphs with real words', () => {
    const texts = [text, ...steps.flatMap(textsOf)];
    expect(texts.filter((one) => one.split(' ').length > MAX_WORDS)).toEqual([]);
    expect(texts.filter((one) => TEST_TOKEN.test(one))).toEqual([]);
  });

  test.runIf(challenge)('can explain a failed attempt at its challenge', () => {
    expect(challenge!.milestones?.length).toBeGreaterThan(0);
  });
});

test('the position of an option does not reveal the answer', () => {
  const asked = lessons.flatMap(({ steps }) => steps.flatMap(({ ask }) => ask ?? []));
  // The number of right answers that guessing gets on average, and that a fixed position gets.
  const byChance = asked.reduce((sum, { options }) => sum + 1 / options.length, 0);
  for (const position of [0, 1, -1]) {
    const right = asked.filter(({ options, answer }) => options.at(position) === answer);
    expect(right.length, `position ${position}`).toBeLessThanOrEqual(1.2 * byChance + 3);
  }
});
