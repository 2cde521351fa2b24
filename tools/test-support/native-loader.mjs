// Lets Node load the TypeScript sources without Vite. Vite wraps every imported name in a getter,
// which makes simulations a third slower.

import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { threadId } from 'node:worker_threads';
import { transformSync, version } from 'esbuild';

/** The cache of transformed sources. Each thread loads hundreds of files, which rarely change. */
const folder = fileURLToPath(
  new URL(`../../node_modules/.cache/sources-${version}/`, import.meta.url),
);
mkdirSync(folder, { recursive: true });

/** The resolve hook. Vitest imports a file by its path, in which Node would decode a `%`. */
export function resolve(specifier, context, next) {
  const isPath = specifier.startsWith('/') && specifier.includes('%');
  const isImport = context.conditions.includes('import');
  return next(isPath && isImport ? pathToFileURL(specifier).href : specifier, context);
}

/** The load hook, which compiles TypeScript. */
export function load(url, context, next) {
  if (!url.endsWith('.ts')) return next(url, context);
  const text = readFileSync(fileURLToPath(url), 'utf8');
  const kept = folder + createHash('sha256').update(text).digest('hex');
  if (existsSync(kept))
    return { format: 'module', source: readFileSync(kept, 'utf8'), shortCircuit: true };
  const { code } = transformSync(text, { loader: 'ts' });
  // Write atomically, because other threads may read the file at any time.
  const draft = `${kept}-${process.pid}-${threadId}`;
  writeFileSync(draft, code);
  try {
    renameSync(draft, kept);
  } catch {
    // Windows cannot replace the file while another thread, which was faster, has it open.
    rmSync(draft);
  }
  return { format: 'module', source: code, shortCircuit: true };
}
