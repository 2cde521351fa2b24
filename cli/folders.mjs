// Lists the project's source folders: those that tsconfig.json includes, plus the viewer. This file
// is plain JavaScript, because it is needed before anything is installed.

import * as fs from 'node:fs';

/** @returns {string[]} */
export function folders() {
  const config = fs.readFileSync(new URL('../tsconfig.json', import.meta.url), 'utf8');
  const included = [...config.matchAll(/"([\w-]+)\/\*\*\/\*\.ts"/g)].map(([, name]) => name);
  return [...included, 'viewer'];
}
