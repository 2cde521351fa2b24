import type { Operation } from '../../history/operation.ts';
import type { Part } from '../../history/partition.ts';
import type { Decision } from '../../model/decision.ts';
import { AppendedText, type TextEffect } from './appended-text.ts';

/**
 * Decides a history of gets, puts and appends on a string. The operations are grouped into blocks,
 * which are sets of operations that must be contiguous in any linearization (see `placeBlocks`).
 * Each observed string is split into a put and the appends that followed it. That put, those
 * appends and the reads of their results form one block. Each put or append that was never read is
 * its own block.
 *
 * Returns undefined if more than one write could have produced the text at some offset of a string,
 * as when "a" and "ab" were appended concurrently and "ab" was read.
 *
 * A pending put or append is omitted unless its value was read.
 *
 * For n operations, this function takes O(n log n) string comparisons, plus time proportional to
 * the number of characters read. Only the longest string after each put is split, and the others
 * are compared with it.
 */
export function decideAppendedText<I, O>(
  part: Part<I, O>,
  effectOf: (operation: Operation<I, O>) => TextEffect,
): Decision | undefined {
  const text = new AppendedText(part, part.operations.map(effectOf));
  return text.decide(text.findStarts() ?? text.takeApart() ?? text.fillBlocks());
}
