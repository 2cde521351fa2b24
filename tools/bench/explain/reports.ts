/** Runs a program with a planted bug, and reads the report that `run` prints. */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { copyPath } from '../../../framework/common/node-copy.ts';
import { packageFile } from '../../../framework/common/node-package-file.ts';
import { plant, type Bug, type Program } from './bugs.ts';

export interface PlantedRun {
  /** The lines of the report. Undefined if the run has passed. */
  readonly report: readonly string[] | undefined;
  /** `file:line` for each faulty line. */
  readonly faulty: ReadonlySet<string>;
}

/**
 * @param command the path of the command to run
 * @param cwd an empty folder
 * @param change edits the source after the bug has been planted
 */
export function runPlanted(
  command: string,
  { folder, file, options }: Program,
  bug: Bug,
  cwd: string,
  change: (source: string) => string = (source) => source,
): PlantedRun {
  const [name, scenario, seed] = bug;
  copyPath(packageFile(folder), cwd, (path) => basename(path) !== 'node_modules');
  const planted = plant(readFileSync(join(cwd, file), 'utf8'), bug);
  writeFileSync(join(cwd, file), change(planted.text));
  const args = [command, 'run', scenario, '--seed', String(seed), ...options];
  const { stdout, stderr, status } = spawnSync(process.execPath, args, { cwd, encoding: 'utf8' });
  const report = /^(VIOLATION|CRASH)\b[^]*/m
    .exec(stripVTControlCharacters(stdout))?.[0]
    .trimEnd()
    .split('\n');
  if (report === undefined && status !== 0) throw new Error(`cannot run "${name}": ${stderr}`);
  return { report, faulty: new Set(planted.lines.map((line) => `${basename(file)}:${line}`)) };
}

/** Returns `file:line` for each line of code in a report. */
export function placesIn(report: readonly string[]): string[] {
  let path = '';
  return report.flatMap((text) => {
    path = /^ {3}(\S+):\d+[ ,]/.exec(text)?.[1] ?? path;
    const line = /^ {3}[> ] +(\d+) \|/.exec(text)?.[1];
    return line === undefined ? [] : [`${basename(path)}:${line}`];
  });
}

/**
 * Returns what a report says first about the cause: the sentence or the heading of the excerpt,
 * without numbers that depend on timing. Returns `''` if there is none.
 */
export function firstFinding(report: readonly string[]): string {
  const paragraphs = report.join('\n').split('\n\n');
  const timeline = paragraphs.findIndex((one) => /^ +time +event +node /m.test(one));
  const [finding = ''] = paragraphs
    .slice(1, timeline)
    .filter((one) => !/^ {3}This is (a shrunk|the original) run/.test(one));
  const [sentence] = finding.split(/\n {3}[> ] +\d+ \||\n {5}at |(?<=\.)\n {3}\S+:\d+/);
  return sentence!.replace(/\s+/g, ' ').replace(/\d+\.\d+ s( \(events? [^)]*\))?/g, 'T');
}
