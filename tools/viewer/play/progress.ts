/** Remembers in the browser's local storage which lesson steps and challenges are done. */
import * as z from 'zod/mini';

const KEY = 'faultlab-progress';

/** The progress in one lesson. */
export interface Progress {
  /** The indexes of the steps that the user has completed. */
  readonly done: readonly number[];
  readonly isSolved: boolean;
}

/** A stored {@link Progress}. Up to 0.21.0, `steps` counted the completed steps from the start. */
const STORED = z.partial(
  z.object({
    done: z.array(z.int()),
    isSolved: z.boolean(),
    steps: z.int().check(z.minimum(0), z.maximum(1000)),
  }),
);

/** An in-memory copy of each lesson's progress, in case local storage is disabled or full. */
const session = new Map<string, Progress>();

/** Returns the progress that this tab and all others have made. */
export function progressOf(lesson: string): Progress {
  return merged(storedProgress(lesson), session.get(lesson) ?? {});
}

/** Adds to the user's progress in a lesson. */
export function saveProgress(lesson: string, added: Partial<Progress>): void {
  const progress = merged(progressOf(lesson), added);
  session.set(lesson, progress);
  try {
    localStorage.setItem(`${KEY}:${lesson}`, JSON.stringify(progress));
  } catch {
    // Local storage is disabled or full, so the progress lasts only until the page is closed.
  }
}

function storedProgress(lesson: string): Partial<Progress> {
  try {
    const text = localStorage.getItem(`${KEY}:${lesson}`) ?? '{}';
    const { steps = 0, done, isSolved = false } = STORED.parse(JSON.parse(text));
    return { done: done ?? Array.from({ length: steps }, (_, i) => i), isSolved };
  } catch {
    return {};
  }
}

function merged(a: Partial<Progress>, b: Partial<Progress>): Progress {
  return {
    done: [...new Set([...(a.done ?? []), ...(b.done ?? [])])],
    isSolved: a.isSolved === true || b.isSolved === true,
  };
}
