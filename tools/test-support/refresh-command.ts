/** `npm run refresh`: records results again, and lists what changed and what needs a person. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { packageFile } from '../../framework/common/node-package-file.ts';
import { ExitCode } from '../../framework/definitions/judge/exit-code.ts';
import { packs } from '../../scenarios/catalogue.ts';
import { RECORDS } from './refresh-records.ts';
import { packNamed } from './refresh-runs.ts';

const USAGE = [
  'Usage: npm run refresh -- [LAB or SYSTEM ...] [KIND ...]',
  'Name labs or systems, such as raft or paxos, and kinds of record. Both default to all.',
  ...Object.entries(RECORDS).map(([kind, { about }]) => `  ${kind.padEnd(12)} ${about}`),
].join('\n');

/** Returns the content of each file that differs from Git's index. */
function editedFiles(): Map<string, string> {
  const args = ['ls-files', '-z', '--modified', '--others', '--exclude-standard'];
  const names = execFileSync('git', args, { encoding: 'utf8' }).split('\0');
  // Git lists a nested repository as a folder.
  const files = names.filter((name) => name !== '' && !name.endsWith('/'));
  return new Map(files.map((file) => [file, existsSync(file) ? readFileSync(file, 'utf8') : '']));
}

/** Refreshes one kind of record, and prints the files that changed. Returns the problems. */
async function refreshKind(kind: string, selected: typeof packs): Promise<string[]> {
  const before = editedFiles();
  const problems = await RECORDS[kind]!.refresh(selected).catch((error) => [String(error)]);
  const after = editedFiles();
  const files = new Set([...before.keys(), ...after.keys()]);
  const changed = [...files].filter((file) => before.get(file) !== after.get(file));
  console.log([`${kind}: ${changed.length} changed`, ...changed].join('\n  '));
  return problems.map((problem) => `${kind}: ${problem}`);
}

/** Runs the command and returns its exit code, which is 1 if something needs a person. */
export async function refresh(words: readonly string[]): Promise<number> {
  if (words.includes('--help')) {
    console.log(USAGE);
    return ExitCode.asExpected;
  }
  const kinds = Object.keys(RECORDS).filter((kind) => words.includes(kind));
  const names = words.filter((word) => !kinds.includes(word));
  const unknown = names.find((name) => packNamed(name) === undefined);
  if (unknown !== undefined) {
    console.error(`"${unknown}" is not a lab, a system or a kind of record.\n${USAGE}`);
    return ExitCode.usage;
  }
  process.chdir(packageFile('.'));
  const selected = names.length === 0 ? packs : [...new Set(names.map((name) => packNamed(name)!))];
  const problems: string[] = [];
  const usual = Object.keys(RECORDS).filter((kind) => RECORDS[kind]!.isOnRequest !== true);
  for (const kind of kinds.length === 0 ? usual : kinds)
    problems.push(...(await refreshKind(kind, selected)));
  if (problems.length > 0) console.log(['\nThese need a person:', ...problems].join('\n- '));
  console.log(
    '\nRead the diff, and follow rule 6 of CONTRIBUTING.md if a run has changed. Lessons and\n' +
      'tests that rely on a particular seed were not run; "npm run test:slow" runs them.',
  );
  return problems.length === 0 ? ExitCode.asExpected : ExitCode.violation;
}
