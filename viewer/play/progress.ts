/** Remembers in the browser's local storage which lesson steps and challenges are done. */

const KEY = 'faultlab-progress';

/** The progress in one lesson. */
export interface Progress {
  /** The number of steps up to the last one that was completed. */
  readonly steps?: number;
  readonly isSolved?: boolean;
}

/** Holds the progress of this visit, in case the storage is disabled or full. */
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

/** Records progress. Earlier progress is never lost. */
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
