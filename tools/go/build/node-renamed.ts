/** Detects that a student has renamed the course's packages, which Faultlab finds by name. */
import type { LabModule } from './node-module.ts';
import { readPackage } from './node-sources.ts';
import { maskCommentsAndLiterals } from './source-text.ts';

/** The course's packages that Faultlab replaces or patches, each with a type that it defines. */
const COURSE_PACKAGES = [
  { folder: 'labrpc', type: 'ClientEnd', since: 2020 },
  { folder: 'tester1', type: 'Persister', since: 2025 },
];

/** Returns a clause that names the renamed packages, or undefined if there are none. */
export function whyRenamed({ root, started, edition }: LabModule): string | undefined {
  const sources = started.flatMap((folder) => readPackage(root, folder));
  const renamed = COURSE_PACKAGES.filter(({ folder, type, since }) => {
    const use = new RegExp(String.raw`\*\w+\.${type}\b`);
    const users = sources.filter((source) => use.test(maskCommentsAndLiterals(source)));
    const isImported = (source: string): boolean => new RegExp(`["/]${folder}"`).test(source);
    return edition >= since && users.length > 0 && !users.some(isImported);
  });
  if (renamed.length === 0) return undefined;
  const names = renamed.map(({ folder }) => folder).join(' and ');
  return `it has renamed the course's ${names}, which Faultlab finds only by that name`;
}
