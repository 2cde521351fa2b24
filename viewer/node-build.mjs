// Builds the pages without data: each is one HTML file, with its style and its script inside. What
// runs worlds in a page stands beside them, since a page of a history needs none.
//
//   node viewer/node-build.mjs OUT    writes OUT/viewer/; OUT holds the compiled sources

import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import { transform } from 'esbuild';
import { build, parseSync } from 'vite';

// Tests build it, too, and must not leave a page with aids for debugging.
process.env.NODE_ENV = 'production';
const folder = import.meta.dirname;
const [out = ''] = process.argv.slice(2);

/** A script in one piece. Whatever needs Node ends the build. */
async function bundle(entry, format) {
  const result = await build({
    root: folder,
    configFile: false,
    logLevel: 'error',
    build: {
      write: false,
      target: 'es2022',
      rolldownOptions: {
        input: path.join(folder, entry),
        output: { format, codeSplitting: false },
        onLog(_level, log, handler) {
          if (/externalized for browser/.test(log.message)) throw new Error(log.message);
          handler('error', log);
        },
      },
    },
    plugins: [refuseNode, leaveOut, trimPacks],
  });
  const [chunk, ...others] = [result].flat().flatMap(({ output }) => output);
  if (others.length > 0)
    throw new Error(`more than one file: ${others.map((other) => other.fileName).join(', ')}`);
  return chunk.code;
}

const refuseNode = {
  name: 'refuse-node',
  enforce: 'pre',
  resolveId(source, importer) {
    if (source.startsWith('node:')) throw new Error(`${importer}: ${source} is not in a browser`);
  },
};

/** Methods of Zod schemas that no bundled code calls. Remove a name here before you use it. */
const UNUSED_ZOD_METHODS = [
  'and catch exactOptional nonoptional overwrite pipe prefault readonly superRefine transform',
  'includes startsWith endsWith lowercase uppercase normalize toLowerCase toUpperCase slugify',
  'multipleOf step keyof merge omit partial exactPartial required safeExtend extract exclude',
  'encode decode encodeAsync decodeAsync safeEncode safeDecode safeEncodeAsync safeDecodeAsync',
  'parseAsync safeParseAsync validate validateAsync',
].flatMap((line) => line.split(' '));
const UNUSED_ZOD_METHOD = new RegExp(
  String.raw`^ {4}(async )?(${UNUSED_ZOD_METHODS.join('|')})[(:].*\) \{\n( {8}.*\n)+ {4}\},\n`,
  'gm',
);

/** What no page needs of what it loads. */
const leaveOut = {
  name: 'leave-out',
  enforce: 'pre',
  load(id) {
    // Zod brings its messages in fifty languages.
    if (/zod[\\/]v4[\\/]locales[\\/]index\.js$/.test(id))
      return `export { default as en } from './en.js';`;
    // Hints are for those who are graded.
    if (/scenarios[\\/][^\\/]+[\\/]hints\.ts$/.test(id)) return 'export const hints = [];';
    // So are the figures of the course, but lab 3 has its time limits from them.
    if (/scenarios[\\/](?!lab3)[^\\/]+[\\/]course-figures\.ts$/.test(id))
      return 'export const courseFigures = {};';
    return undefined;
  },
  // Removes the parts of Zod that no page uses: string formats such as email addresses, the export
  // to JSON Schema, unused methods, the memoizer for cyclic input, which JSON cannot express, and
  // the schema compiler, which the page's content security policy forbids.
  transform(code, id) {
    if (!/zod[\\/]v4[\\/]classic[\\/]schemas\.js$/.test(id)) return undefined;
    return code
      .replace(/^ {4}email\(params\) \{$.*?^(?=\}\);$)/ms, '')
      .replace(UNUSED_ZOD_METHOD, '')
      .replace('core.config({ memoizer: core.memoizer() });', ';')
      .replace('core.$ZodObjectJIT.init(', 'core.$ZodObject.init(')
      .replace(/^ *inst\._zod\.processJSONSchema = .*;$/gm, '')
      .replace(/create(Standard|To)JSONSchemaMethod\(this, [^)]*\)/g, 'undefined');
  },
};

/** Fields of a pack that only the `figure` and `grade` commands and their reports read. */
const COMMAND_LINE_FIELDS = new Set(['figures', 'beyond', 'courseCatches']);

/** Removes the command-line fields from each pack, so that the bundler can drop their data. */
const trimPacks = {
  name: 'trim-packs',
  transform(code, id) {
    if (!/(scenarios|systems)[\\/][^\\/]+[\\/]pack\.ts$/.test(id)) return undefined;
    const fields = parseSync(id, code)
      .program.body.flatMap((statement) => statement.declaration?.declarations ?? [])
      // A pack is an exported object literal, or an exported call of definePack() with one.
      .flatMap(({ init }) => (init.arguments?.[0] ?? init).properties ?? [])
      .filter(({ key }) => COMMAND_LINE_FIELDS.has(key?.name));
    // Edit from the end, so that the offsets of earlier fields stay valid.
    return fields.reduceRight(
      (rest, { start, end }) => rest.slice(0, start) + rest.slice(end).replace(/^\s*,/, ''),
      code,
    );
  },
};

const hashOf = (text) => `'sha256-${createHash('sha256').update(text).digest('base64')}'`;

const tokens = pathToFileURL(path.join(out, 'report', 'page', 'tokens.js')).href;
const { TOKENS } = await import(tokens);
const sheets = ['page.css', path.join('history', 'history.css'), path.join('live', 'live.css')].map(
  (name) => path.join(folder, name),
);
const rules = [TOKENS, ...sheets.map((file) => fs.readFileSync(file, 'utf8'))].join('');
const { code: style } = await transform(rules, { loader: 'css', minify: true });
const html = fs.readFileSync(path.join(folder, 'page.html'), 'utf8');
fs.mkdirSync(path.join(out, 'viewer'), { recursive: true });
for (const [name, entry] of Object.entries({ page: 'main.ts', 'live-page': 'live-main.ts' })) {
  // Nothing in a script may end it.
  const script = (await bundle(entry, 'es')).replaceAll('</script', String.raw`<\/script`);
  const policy = [
    `default-src 'none'`,
    `script-src ${hashOf(script)}`,
    `style-src ${hashOf(style)}`,
    `img-src data:`,
    // The thread that runs worlds is made of a text of the page.
    `worker-src blob:`,
    `base-uri 'none'`,
    `form-action 'none'`,
  ].join('; ');
  const parts = { policy, style, script };
  const page = html.replace(/<!--build:(\w+)-->/g, (_mark, part) => parts[part]);
  fs.writeFileSync(path.join(out, 'viewer', `${name}.html`), page);
}
for (const [name, entry] of Object.entries({ worker: 'worker.ts', checker: 'check-worker.ts' })) {
  // No module: from a file on a disk browsers start none in a thread.
  const code = gzipSync(await bundle(path.join('live', entry), 'iife'), { level: 9 });
  fs.writeFileSync(path.join(out, 'viewer', `${name}.base64`), code.toString('base64'));
}
