// A build plugin that removes from the packs of the labs the fields that no page reads, because
// only sweeps, grading, the command line's help or tests use them.

import path from 'node:path';
import { normalizePath, parseSync } from 'vite';

const LABS = normalizePath(path.join(import.meta.dirname, '../scenarios/'));

/** An object literal that has all fields in `has` loses the fields in `omit`. */
const RULES = [
  // A check.
  { has: ['name', 'description', 'judge'], omit: ['description'] },
  // A finding. Its kind goes only into the failure's signature, which a page does not compare.
  { has: ['kind', 'message'], omit: ['kind'] },
  // A probe. Without the calls in these fields, the bundler can drop an unused list of probes.
  { has: ['name', 'within'], omit: ['within', 'when', 'seen'] },
  // A pack. The page has the topics and summaries in its list of systems.
  { has: ['file', 'scenarios'], omit: ['topic', 'summary', 'contracts'] },
  // The course's measurement of a test.
  { has: ['seconds', 'calls'], omit: ['calls'] },
  // A scenario.
  { has: ['description'], omit: ['probes', 'atLeast', 'lighterParams', 'onlyOurs'] },
  // A known bug. A page cannot enable a bug that edits a source file, and does not list it.
  { has: ['id', 'title', 'lesson'], omit: ['guarantee', 'class', 'seam'] },
  { has: ['id', 'title', 'edit'], omit: ['title', 'lesson', 'edit'] },
  // A step of a lesson, with the assertions of the lesson's test.
  { has: ['act', 'say'], omit: ['shows', 'reason'] },
];

/** Yields the properties below a syntax node that {@link RULES} remove. */
function* unreadProperties(node) {
  if (typeof node !== 'object' || node === null) return;
  if (node.type !== 'ObjectExpression') {
    for (const child of Object.values(node)) yield* unreadProperties(child);
    return;
  }
  const names = node.properties.map(({ key, computed }) => (computed ? undefined : key?.name));
  const rules = RULES.filter(({ has }) => has.every((name) => names.includes(name)));
  for (const [i, property] of node.properties.entries()) {
    if (rules.some(({ omit }) => omit.includes(names[i]))) yield property;
    else yield* unreadProperties(property);
  }
}

export const omitUnreadFields = {
  name: 'omit-unread-fields',
  enforce: 'pre',
  transform(code, id) {
    if (!id.startsWith(LABS)) return undefined;
    return [...unreadProperties(parseSync(id, code).program)]
      .toSorted((a, b) => b.start - a.start)
      .reduce(
        (rest, { start, end }) => rest.slice(0, start) + rest.slice(end).replace(/^,/, ''),
        code,
      );
  },
};
