// Lets Node load the TypeScript sources without Vite. Vite wraps every imported name in a getter,
// which makes simulations a third slower.

import { createHash } from 'node:crypto';
import { mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { threadId } from 'node:worker_threads';
import { transform, version } from 'esbuild';

/** The cache of transformed sources. Each thread loads hundreds of files, which rarely change. */
const folder = fileURLToPath(
  new URL(`../../node_modules/.cache/sources-${version}/`, import.meta.url),
);
await mkdir(folder, { recursive: true });

/** The resolve hook. Vitest imports a file by its path, in which Node would decode a `%`. */
export function resolve(specifier, context, next) {
  const isPath = specifier.startsWith('/') && specifier.includes('%');
  return next(isPath ? pathToFileURL(specifier).href : specifier, context);
}

/** The load hook for `register` from node:module. */
export async function load(url, context, next) {
  if (!url.endsWith('.ts')) return await next(url, context);
  const text = await readFile(fileURLToPath(url), 'utf8');
  const kept = folder + createHash('sha256').update(text).digest('hex');
  const source = await readFile(kept, 'utf8').catch(() => undefined);
  if (source !== undefined) return { format: 'module', source, shortCircuit: true };
  const { code } = await transform(text, { loader: 'ts' });
  // Write atomically, because other threads may read the file at any time.
  const draft = `${kept}-${process.pid}-${threadId}`;
  await writeFile(draft, code);
  // Windows cannot replace the file while another thread, which was faster, has it open.
  await rename(draft, kept).catch(() => rm(draft));
  return { format: 'module', source: code, shortCircuit: true };
}
