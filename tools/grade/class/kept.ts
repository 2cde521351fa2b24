import { createHash } from 'node:crypto';
import { existsSync, lstatSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, isAbsolute, join, relative } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { z } from 'zod';
import { VERSION } from '../../../framework/common/version.ts';
import type { Grade, GradeRow } from '../grade-rows.ts';
import { trySaving } from '../../../framework/report/store/node-file-errors.ts';
import { OUTPUT } from '../../../framework/report/store/node-output-folder.ts';
import { isBeside } from './unpack.ts';
import { writeFile } from '../../../framework/common/node-write-file.ts';

/** Returns the folder for a submission's report, unpacked code and saved runs. */
export function keptFolder(name: string, root: string = OUTPUT): string {
  const path = relative('.', name);
  const isBelow = !path.startsWith('..') && !isAbsolute(path);
  return join(root, 'grade', isBelow ? path : folderNameOf(path));
}

/** Converts a path to one file name, which may have at most 255 bytes. */
function folderNameOf(path: string): string {
  const escaped = encodeURIComponent(path);
  if (escaped.length <= 255) return escaped;
  const hash = createHash('sha256').update(path).digest('hex').slice(0, 12);
  return `${Array.from(basename(path)).slice(0, 60).join('')}-${hash}`;
}

export interface SavedGrade {
  readonly grade: Grade;
  readonly rows: readonly GradeRow[];
  /** The wall time of each row. */
  readonly durationsMs?: readonly number[];
}

const SHARE = z.object({ counted: z.number(), tests: z.number() });

/** The fields of a saved grade that the reports of a class need. */
const SAVED_GRADE = z.object({
  of: z.string(),
  grade: SHARE.extend({
    file: z.string(),
    score: z.number(),
    verdict: z.string(),
    exitCode: z.number(),
    official: SHARE,
    beyond: SHARE,
    parts: z.array(SHARE),
    kinds: z.array(z.object({ check: z.string(), smallest: z.object({}) })),
    remarks: z.array(z.string()),
  }),
  rows: z.array(
    z.object({ test: z.string(), verdict: z.string(), failures: z.array(z.object({})) }),
  ),
  durationsMs: z.array(z.number()).optional(),
});

function isSavedGrade(value: unknown): value is SavedGrade & { readonly of: string } {
  return SAVED_GRADE.safeParse(value).success;
}

/** Saves the report and the grade of each submission, and reads grades back for `--resume`. */
export class KeptGrades {
  private readonly settings: string;
  private readonly root: string | undefined;

  /** @param settings the grading options. Only a grade saved with the same options is reused */
  constructor(settings: object, root?: string) {
    this.settings = JSON.stringify([VERSION, settings]);
    this.root = root;
  }

  /** Returns the saved grade, if the submission and the settings have not changed since. */
  find(name: string): SavedGrade | undefined {
    const file = join(keptFolder(name, this.root), 'grade.json');
    if (!existsSync(file)) return undefined;
    try {
      const kept: unknown = JSON.parse(readFileSync(file, 'utf8'));
      return isSavedGrade(kept) && kept.of === this.identityOf(name) ? kept : undefined;
    } catch {
      // The file is damaged, so the submission is graded again.
      return undefined;
    }
  }

  /** Saves a submission's grade and report, and returns the path of the report. */
  keep(name: string, saved: SavedGrade, report: readonly string[]): string {
    const folder = keptFolder(name, this.root);
    const file = join(folder, 'report.txt');
    trySaving(folder, () => {
      writeFile(file, stripVTControlCharacters(`${report.join('\n')}\n`));
      const kept = { format: 1, of: this.identityOf(name), ...saved };
      writeFile(join(folder, 'grade.json'), `${JSON.stringify(kept)}\n`);
    });
    return file;
  }

  private identityOf(name: string): string {
    const hash = createHash('sha256').update(this.settings);
    for (const line of stampsOf(name)) hash.update(`${line}\n`);
    return hash.digest('hex');
  }
}

/** Lists the name, size and modification time of each file of a submission. */
function stampsOf(path: string, isInside: boolean = false): string[] {
  // A link to a folder may form a cycle, or lead out of the submission.
  const isLink = isInside && lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true;
  const stat = existsSync(path) ? statSync(path) : undefined;
  if (stat === undefined) return [];
  if (isLink || !stat.isDirectory()) return [`${path} ${stat.size} ${stat.mtimeMs}`];
  const names = readdirSync(path).filter((name) => !isBeside(name));
  return names.toSorted().flatMap((name) => stampsOf(join(path, name), true));
}
