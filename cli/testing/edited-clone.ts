/** Edits a copy of this repository as a user would, and runs commands in it. */
import { spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { packageFile } from '../../framework/common/node-package-file.ts';

export interface Outcome {
  readonly code: number | null;
  readonly text: string;
}

export interface EditedClone {
  /** Replaces a string that must occur exactly once in a file. */
  readonly edit: (file: string, find: string, replacement: string) => void;
  /** Adds the lines of the `diff` blocks in some Markdown to the files named before them. */
  readonly applyDiffs: (markdown: string) => void;
  readonly node: (line: string, variables?: object) => Outcome;
  readonly faultlab: (line: string, variables?: object) => Outcome;
}

/** The guide docs/extending.md, split at its section on expiry. */
export const [GUIDE, EXPIRY_GUIDE] = fs
  .readFileSync(packageFile('docs/extending.md'), 'utf8')
  .split('## Let keys expire') as [string, string];

export function editedClone(root: string): EditedClone {
  const edit: EditedClone['edit'] = (file, find, replacement) => {
    const parts = fs.readFileSync(join(root, file), 'utf8').split(find);
    expect(parts).toHaveLength(2);
    fs.writeFileSync(join(root, file), parts.join(replacement));
  };
  const node: EditedClone['node'] = (line, variables = {}) => {
    const env = { ...process.env, FORCE_COLOR: undefined, NO_COLOR: '1', ...variables };
    const { status, stdout, stderr } = spawnSync(process.execPath, line.split(' '), {
      cwd: root,
      env,
      encoding: 'utf8',
    });
    return { code: status, text: stdout + stderr };
  };
  return {
    edit,
    node,
    faultlab: (line, variables) => node(`cli/faultlab.js ${line}`, variables),
    applyDiffs(markdown) {
      for (const [, file, diff] of markdown.matchAll(/`(\S+)`:\n```diff\n([^`]*)/g)) {
        for (const [, context, added] of diff!.matchAll(/^ (.*\n)((?:\+.*\n)+)/gm))
          edit(file!, context!, context! + added!.replaceAll(/^\+/gm, ''));
      }
    },
  };
}
