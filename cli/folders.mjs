// Lists the project's source folders: those that tsconfig.json includes, plus the viewer. This file
// is plain JavaScript, because it is needed before anything is installed.

import * as fs from 'node:fs';

/** @returns {string[]} */
export function folders() {
  const config = fs.readFileSync(new URL('../tsconfig.json', import.meta.url), 'utf8');
  // Each comment of that file has its own lines.
  const lines = config.split('\n').filter((line) => !line.trimStart().startsWith('//'));
  /** @type {{ include: string[] }} */
  const { include } = JSON.parse(lines.join('\n'));
  const trees = include.filter((pattern) => pattern.endsWith('/**/*.ts'));
  return [...trees.map((pattern) => pattern.split('/**')[0]), 'tools/viewer'];
}
