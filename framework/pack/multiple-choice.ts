import type { Prediction } from './lesson.ts';

/** Marks the correct option in a call of {@link multipleChoice}. */
export const CORRECT: unique symbol = Symbol('correct');

/**
 * Creates the question of a lesson step.
 * @param options maps each option, in display order, to the reason why it is wrong, or to
 *   {@link CORRECT}. JavaScript lists integer keys first, so give a number its unit
 * @throws Error unless exactly one option is correct
 */
export function multipleChoice(
  question: string,
  options: Readonly<Record<string, string | typeof CORRECT>>,
): Prediction {
  const answers: string[] = [];
  const whyNot: Record<string, string> = {};
  for (const [option, reason] of Object.entries(options)) {
    if (reason === CORRECT) answers.push(option);
    else whyNot[option] = reason;
  }
  if (answers.length !== 1) {
    throw new Error(`"${question}" has ${answers.length} correct options, but needs exactly one`);
  }
  return { question, options: Object.keys(options), answer: answers[0]!, whyNot };
}
