/** Saves which tests have passed, so that a restarted `grade --watch` does not repeat them. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { PassedVersions } from '../../../../../tools/grade/course-progress.ts';
import { keptFolder } from '../../../../../tools/grade/class/kept.ts';
import { writeFile } from '../../../../../framework/common/node-write-file.ts';

const FILE = 'progress.json';

/** Returns no passes if the file is missing or damaged. The tests then run again. */
export function readProgress(solution: string): PassedVersions {
  try {
    const text = readFileSync(join(keptFolder(solution), FILE), 'utf8');
    return { ...(JSON.parse(text) as { passed: PassedVersions }).passed };
  } catch {
    return {};
  }
}

export function saveProgress(solution: string, passed: PassedVersions): void {
  try {
    writeFile(join(keptFolder(solution), FILE), JSON.stringify({ format: 1, passed }));
  } catch {
    // The file is only a cache, so a full or read-only disk must not end the command.
  }
}
