// Lets Node load the TypeScript sources without Vite. Vite wraps every imported name in a getter,
// which makes simulations a third slower.

import { createHash } from 'node:crypto';
import { mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { threadId } from 'node:worker_threads';
import { transform, version } from 'esbuild';

/** The cache of transformed sources. Each thread loads hundreds of files, which rarely change. */
const folder = fileURLToPath(
  new URL(`../../node_modules/.cache/sources-${version}/`, import.meta.url),
);
await mkdir(folder, { recursive: true });

/** The load hook for `register` from node:module. */
export async function load(url, context, next) {
  if (!url.endsWith('.ts')) return await next(url, context);
  const text = await readFile(fileURLToPath(url), 'utf8');
  const kept = folder + createHash('sha256').update(text).digest('hex');
  const source = await readFile(kept, 'utf8').catch(() => undefined);
  if (source !== undefined) return { format: 'module', source, shortCircuit: true };
  const { code } = await transform(text, { loader: 'ts' });
  // Write atomically, because other threads may read the file at any time.
  await writeFile(`${kept}-${process.pid}-${threadId}`, code);
  await rename(`${kept}-${process.pid}-${threadId}`, kept);
  return { format: 'module', source: code, shortCircuit: true };
}
