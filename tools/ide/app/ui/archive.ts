/** Converts between the student's files and a zip of an `init labs` project. */
import {
  BlobReader,
  BlobWriter,
  configure,
  TextReader,
  Uint8ArrayWriter,
  ZipReader,
  ZipWriter,
} from '@zip.js/zip.js/lib/zip-core-native.js';
import { SOURCE_PATH } from '../../../../framework/definitions/files/source-path.ts';
import { fnv1a } from '../../../../sim/random/fnv-1a.ts';
import type { Files } from '../../page-data.ts';
import { isSource } from '../paths.ts';

const PROJECT_NAME = 'my-labs';

/** The maximum size of a zip, in bytes. */
const MAX_ZIP_BYTES = 50e6;

/** The maximum size of all imported source files, in bytes. They must fit into local storage. */
const MAX_SOURCE_BYTES = 1e6;
const MAX_FILES = 50;

configure({ useWebWorkers: false });

/** The comment of an untouched file in a zip. A later release may have other starter code. */
function starterMark(text: string): string {
  return `starter code ${fnv1a(text)}`;
}

export async function zipProject(files: Files, skeletons: Files): Promise<File> {
  const zip = new ZipWriter(new BlobWriter());
  for (const [path, text] of Object.entries(files))
    await zip.add(`${PROJECT_NAME}/${path}`, new TextReader(text), {
      comment: text === skeletons[path] ? starterMark(text) : '',
    });
  return new File([await zip.close()], `${PROJECT_NAME}.zip`, { type: 'application/zip' });
}

/**
 * Returns the source files in a zip, without the folders that enclose them all. `untouched` has
 * the paths of those that are starter code, and `written` has the others.
 * @throws Error with a sentence for the user
 */
export async function unzipSources(
  zip: Blob,
  skeletons: Files,
): Promise<{ written: Files; untouched: string[] }> {
  if (zip.size > MAX_ZIP_BYTES) throw new Error('It is larger than 50 MB. Leave out node_modules.');
  const damaged = (): never => {
    throw new Error('It is not a zip file, or it is damaged or encrypted.');
  };
  const reader = new ZipReader(new BlobReader(zip), { checkCrc32: true });
  const entries = (await reader.getEntries().catch(damaged))
    .filter((entry) => !entry.directory)
    // PowerShell's Compress-Archive separates folders with backslashes.
    .map((entry) => ({ ...entry, filename: entry.filename.replaceAll('\\', '/') }))
    .filter(({ filename }) => isSource(filename));
  const bytes = entries.reduce((total, { uncompressedSize }) => total + uncompressedSize, 0);
  if (entries.length > MAX_FILES || bytes > MAX_SOURCE_BYTES)
    throw new Error(
      `It has more than ${MAX_FILES} source files, or more than 1 MB of source code.`,
    );
  let root = entries[0]?.filename.replace(/[^/]*$/, '') ?? '';
  while (!entries.every(({ filename }) => filename.startsWith(root)))
    root = root.replace(/[^/]*\/$/, '');
  const written = new Map<string, string>();
  const untouched: string[] = [];
  for (const entry of entries) {
    const path = entry.filename.slice(root.length);
    if (!SOURCE_PATH.test(path))
      throw new Error(`The name "${path}" may contain only letters, digits, dots and hyphens.`);
    const text = decoded(path, await entry.getData(new Uint8ArrayWriter()).catch(damaged));
    if (text === skeletons[path] || entry.comment === starterMark(text)) untouched.push(path);
    else written.set(path, text);
  }
  if (entries.length === 0) throw new Error('It contains no TypeScript or JavaScript file.');
  return { written: Object.fromEntries(written), untouched };
}

function decoded(path: string, bytes: Uint8Array): string {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes).replaceAll(/\r\n?/g, '\n');
  } catch {
    throw new Error(`${path} is not encoded as UTF-8.`);
  }
}
