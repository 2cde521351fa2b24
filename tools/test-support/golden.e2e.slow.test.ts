/** Compares whole reports with the files in `golden/`. CONTRIBUTING.md says how to update them. */
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from 'vitest';
import { plant } from '../bench/explain/bugs.ts';
import { withTempFolder } from '../bench/measure.ts';
import { run } from '../../cli/testing/built-command.ts';
import { hasGo } from '../go/testing/node-solutions.ts';
import { packageFile } from '../../framework/common/node-package-file.ts';
import { GOLDEN_CASES, type GoldenCase } from './golden-cases.ts';

/** Undoes the settings of `setup.ts`, so that a report is the one that a user gets. */
const DEFAULTS = { FAULTLAB_NO_SHRINK: '', FAULTLAB_REPEAT: '', FAULTLAB_SEED: '' };

/** Copies a case's code to a folder and plants its bug. Returns the place of the bug, if any. */
function prepare({ planted }: GoldenCase, cwd: string): string | undefined {
  cpSync(packageFile(planted?.program.folder ?? 'examples'), cwd, {
    recursive: true,
    filter: (file) => !/^(node_modules|skeletons|data|\.faultlab)$/.test(path.basename(file)),
  });
  if (planted === undefined) return undefined;
  const { file } = planted.program;
  const { text, lines } = plant(readFileSync(path.join(cwd, file), 'utf8'), planted.bug);
  writeFileSync(path.join(cwd, file), text);
  return `${file}:${lines.join('-')}`;
}

/** Replaces measured times, and the version and hash of the code. */
function portable(output: string): string {
  return output
    .replaceAll(/(took|simulated in|runs? in|failed in) [\d.]+ s/g, '$1 <time>')
    .replaceAll(/# faultlab .*/g, '# <version>')
    .replaceAll(/code [\da-f]{12}/g, 'code <hash>');
}

/** Removes a planted bug again, and returns the reports of the shrunk runs that still fail. */
async function failuresAfterFix({ planted }: GoldenCase, cwd: string): Promise<string[]> {
  if (planted === undefined) return [];
  const { folder, file } = planted.program;
  cpSync(path.join(packageFile(folder), file), path.join(cwd, file));
  const saved = readdirSync(path.join(cwd, '.faultlab'), { recursive: true, encoding: 'utf8' });
  const failures = [];
  for (const plan of saved.filter((name) => /^(?!latest).*shrunk\.json$/.test(name))) {
    const { code, out, err } = await run(['run', `.faultlab/${plan}`, '--trace', 'off'], { cwd });
    if (code !== 0) failures.push(out + err);
  }
  return failures;
}

/** Returns the command that asks a case's question about the run that a report describes. */
function commandFor(question: string | RegExp, report: string): string {
  const [, replay] = /npx faultlab (replay .*) --event \d+/.exec(report) ?? [];
  if (typeof question === 'string') return `${replay} ${question}`;
  const [, event] = new RegExp(`^ +[\\d.]* +(\\d+) .*${question.source}`, 'm').exec(report) ?? [];
  return `${replay} --event ${event ?? 'missing-from-the-report'}`;
}

test.for(Object.entries(GOLDEN_CASES))('%s', async ([name, golden], { skip }) => {
  skip(golden.planted?.program.group === 'Go' && !hasGo);
  const { command, cause, question, shows } = golden;
  await withTempFolder(async (cwd) => {
    const place = prepare(golden, cwd);
    const { out, err, code } = await run(command, { cwd, env: DEFAULTS });
    const asked = question && commandFor(question, out);
    const answer = asked === undefined ? undefined : await run(asked, { cwd, env: DEFAULTS });
    const lines = [
      ...(cause === undefined ? [] : [`# Cause: ${cause}`]),
      ...(place === undefined ? [] : [`# The bug is at ${place}.`]),
      `$ faultlab ${command}`,
      portable(out),
      ...(answer === undefined ? [] : [`$ faultlab ${asked}`, answer.out]),
    ];

    expect({ code, err }).toMatchObject({ code: cause === undefined ? 0 : 1 });
    expect((answer?.out ?? out).replaceAll(/\s+/g, ' ')).toMatch(shows);
    expect(await failuresAfterFix(golden, cwd)).toEqual([]);
    await expect(lines.join('\n')).toMatchFileSnapshot(`golden/${name}.txt`);
  });
});

test('every golden file has a case', () => {
  const files = readdirSync(new URL('golden', import.meta.url));

  expect(files.filter((file) => !(path.basename(file, '.txt') in GOLDEN_CASES))).toEqual([]);
});
