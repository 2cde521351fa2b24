import { basename, join, resolve } from 'node:path';
import { quoted } from '../../../framework/report/shell-word.ts';
import { ExitCode } from '../../../framework/definitions/judge/exit-code.ts';
import { packs } from '../../../scenarios/loaded-packs.ts';
import { withoutAlias } from '../../../framework/definitions/define/lab-alias.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';
import { print, printJson, warn } from '../../terminal/output.ts';
import { writeSkeleton } from './skeletons.ts';
import { labsIn, OWN_SYSTEM, templateNames } from './template-names.ts';
import { upgradeCommand } from './upgrade.ts';
import { systemNamed } from '../../../framework/pack/registry.ts';

export interface InitOptions {
  readonly json?: boolean;
  readonly upgrade?: boolean;
}

/**
 * `init <lab> <folder>`: writes a skeleton with its first test, and prints the next steps.
 * @param given `labs`, one lab, `system`, or a system of the reading list or its scenarios' prefix
 */
export function initCommand(
  given: string | undefined,
  folder: string | undefined,
  { json, upgrade }: InitOptions,
): number {
  if (upgrade === true) {
    if (given === undefined && json !== true) return upgradeCommand();
    throw new UsageError("init --upgrade takes no other arguments; run it in the project's folder");
  }
  if (given === undefined || folder === undefined) {
    const missing = given === undefined ? 'lab' : 'folder';
    throw new UsageError(
      `missing required argument '${missing}', as in: faultlab init labs my-labs`,
    );
  }
  const kind = systemNamed(packs, withoutAlias(given));
  if (!templateNames().includes(kind)) {
    throw new UsageError(
      `init: there is no lab "${given}"; choose one of ${templateNames().join(', ')}`,
    );
  }
  if (kind === OWN_SYSTEM) checkName(basename(resolve(folder)));
  const files = writeSkeleton(kind, folder);
  const { next, instructions } =
    labsIn(kind).length > 0 ? labSteps(kind, folder) : systemSteps(kind, folder);
  if (json === true) printJson({ format: 1, kind, folder, files, next });
  else {
    const topLevel = new Set(files.map((file) => file.replace(/\/.*/, '/')));
    print(`Created in ${folder}: ${[...topLevel].join(', ')}`);
    for (const line of instructions) print(line);
  }
  if (files.includes('vitest.config.js')) warnOfPath(resolve(folder));
  return ExitCode.asExpected;
}

/** Vitest reads a path as a URL. It escapes a `%` only on Windows. */
function warnOfPath(folder: string): void {
  const [character] = (process.platform === 'win32' ? /#/ : /[#%?]/).exec(folder) ?? [];
  if (character === undefined) return;
  warn(
    `Warning: "npm test" may fail, because Vitest cannot load a package whose path contains ` +
      `"${character}". Rename or move ${folder}`,
  );
}

/** The first steps in a new project. */
interface FirstSteps {
  /** A command that tests the project from the current folder and then exits, for scripts. */
  readonly next: string;
  readonly instructions: readonly string[];
}

function labSteps(kind: string, folder: string): FirstSteps {
  const { lab } = labsIn(kind)[0]!;
  const part = packs.find((pack) => pack.lab === lab)!.labParts![0]!;
  return {
    next: `npx faultlab grade --impl ${quoted(folder)} --lab ${part.name}`,
    instructions: [
      'Install the project, and start the tests, which run again whenever you save a file:',
      `  cd ${quoted(folder)}`,
      '  npm install',
      '  npx faultlab grade --watch',
      `Then read handouts/guide.md and ${part.handout.split('#')[0]}.`,
    ],
  };
}

function systemSteps(kind: string, folder: string): FirstSteps {
  const file = join(folder, `${kind}.ts`);
  const isOwn = kind === OWN_SYSTEM;
  const next = isOwn
    ? `npx faultlab sweep ${quoted(`${basename(resolve(folder))}/chaos`)} --pack ${quoted(file)}`
    : `npx faultlab grade ${quoted(file)}`;
  const task = isOwn
    ? `${file} contains a deliberate bug for you to find, so most seeds fail at first:`
    : `Fill in the parts of ${file} that say "Your code here". Then test it:`;
  return { next, instructions: [task, `  ${next}`, `For more, read ${join(folder, 'README.md')}`] };
}

/** Checks that the folder's name can be used as the name of a new system. */
function checkName(name: string): void {
  if (!/^[\p{L}\p{N}_.-]+$/u.test(name)) {
    throw new UsageError(
      `init: "${name}" is not a valid system name; use only letters, digits, - and _`,
    );
  }
  const other = packs.find(
    (pack) => pack.name === name || pack.scenarios.some((one) => one.name.startsWith(`${name}/`)),
  );
  if (other === undefined) return;
  throw new UsageError(
    `init: the name "${name}" is already used by ${other.title}; try my-${name}`,
  );
}
