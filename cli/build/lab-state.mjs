// Finds module-level state in the labs. A built lab is evaluated only once per thread, so a lab
// with such state is loaded like a user's file instead. A wrong guess therefore only costs time.

import { SourceMap } from 'node:module';
import { build } from 'esbuild';
import { LAB_FILE, root } from './records.cjs';

/**
 * @typedef {typeof import('../../framework/loader/user-code/internal/module-state.ts')} Analysis
 */

const ANALYSIS = 'framework/loader/user-code/internal/module-state.ts';

/**
 * Bundles files without the simulator.
 * @type {(files: string[]) => Promise<{ code: string, map: string }>}
 */
async function bundle(files) {
  const contents = files.map((file, i) => `export * as file${i} from './${file}';`).join('');
  const { outputFiles } = await build({
    absWorkingDir: root,
    stdin: { contents, resolveDir: root },
    outfile: 'bundle.js',
    bundle: true,
    format: 'esm',
    platform: 'node',
    external: ['./sim/*'],
    sourcemap: 'external',
    write: false,
    logLevel: 'silent',
  });
  const [map, code] = outputFiles.map(({ text }) => text);
  return { code, map };
}

/**
 * Returns the variables of the labs that appear to hold state.
 * @param {string[]} files the sources that a build has read
 * @returns {Promise<import('./records.cjs').LabVariable[]>}
 */
export async function labVariablesIn(files) {
  const labFiles = files.filter((file) => LAB_FILE.test(file));
  const [labs, analysis] = await Promise.all([bundle(labFiles), bundle([ANALYSIS])]);
  /** @type {{ file0: Analysis }} */
  const { file0 } = await import(`data:text/javascript,${encodeURIComponent(analysis.code)}`);
  const map = new SourceMap(JSON.parse(labs.map));
  const { variables, parsed, places } = file0.analyseModule(labs.code, (line, column) => {
    const entry = map.findEntry(line - 1, column - 1);
    // The bundler's own variables have no place in the sources.
    if (!('originalSource' in entry) || entry.generatedLine !== line - 1) return undefined;
    return `${entry.originalSource}:${entry.originalLine + 1}`;
  });
  const changed = new Set(variables.map(({ name }) => name));
  return [...parsed.definitions]
    .filter(([name, { value }]) => changed.has(name) || startsEmpty(name, value))
    .map(([name]) => ({ name, where: String(places.get(name)) }));
}

/**
 * Returns true if a variable's value has a part that is made to be filled, maybe through an alias.
 * @type {(name: string, value: import('acorn').AnyNode | null | undefined) => boolean}
 */
function startsEmpty(name, value) {
  if (value?.type === 'NewExpression') return value.arguments.length === 0;
  if (value?.type === 'Property') return startsEmpty(name, value.value);
  if (value?.type !== 'ArrayExpression' && value?.type !== 'ObjectExpression') return false;
  const parts = 'elements' in value ? value.elements : value.properties;
  // A constant such as NO_ENTRIES stays empty, and so does the bundler's object for exports.
  if (parts.length === 0) return !/^[^a-z]*$|_exports\d*$/.test(name);
  return parts.some((part) => startsEmpty(name, part));
}
