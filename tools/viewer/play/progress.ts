/** Remembers in the browser's local storage which lesson steps and challenges are done. */

const KEY = 'faultlab-progress';

/** The progress in one lesson. */
export interface Progress {
  /** The number of the furthest lesson step that the user has completed, counting from 1. */
  readonly steps?: number;
  readonly isSolved?: boolean;
}

/** An in-memory copy of each lesson's progress, in case local storage is disabled or full. */
const session = new Map<string, Progress>();

export function progressOf(lesson: string): Progress {
  try {
    const stored = JSON.parse(localStorage.getItem(`${KEY}:${lesson}`) ?? '{}') as Progress;
    const saved = { steps: Number(stored.steps) || 0, isSolved: stored.isSolved === true };
    return session.get(lesson) ?? saved;
  } catch {
    return session.get(lesson) ?? {};
  }
}

/** Saves the user's progress in a lesson. Repeating an earlier step never lowers saved progress. */
export function saveProgress(lesson: string, { steps = 0, isSolved = false }: Progress): void {
  const before = progressOf(lesson);
  const progress = {
    steps: Math.max(steps, before.steps ?? 0),
    isSolved: isSolved || before.isSolved === true,
  };
  session.set(lesson, progress);
  try {
    localStorage.setItem(`${KEY}:${lesson}`, JSON.stringify(progress));
  } catch {
    // Local storage is disabled or full, so the progress lasts only until the page is closed.
  }
}
