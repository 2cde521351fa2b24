/** Paths in the student's project, which has `/` as its root in the bundler. */

/** Returns the path in the project that `name` refers to in one of the bundler's folders. */
export function projectPath(folder: string, name: string): string {
  const base = `file://${folder.replace(/\/?$/, '/')}`;
  return decodeURIComponent(new URL(name, base).pathname.slice(1));
}

export function folderOf(path: string): string {
  return `/${path}`.replace(/\/[^/]*$/, '') || '/';
}

const IGNORED_FOLDER = /(^|\/)(\.[^/]*|node_modules|dist|coverage|__MACOSX)\//;
const SOURCE = /^(?!\.)(?!.*\.(d|test|spec|scenario|config)\.[jt]s$).*\.[jt]s$/;

/** Returns true for a file that belongs to a solution, as opposed to a test or a package. */
export function isSource(path: string): boolean {
  return !IGNORED_FOLDER.test(path) && SOURCE.test(path.replace(/^.*\//, ''));
}

/** Returns the files that an import of a path can mean, in the order in which they are tried. */
export function spellingsOf(path: string): string[] {
  const stems = [path, `${path}/index`.replace(/^\/|(?<=\/)\//, '')];
  return [
    path,
    path.replace(/\.js$/, '.ts'),
    ...stems.flatMap((one) => [`${one}.ts`, `${one}.js`]),
  ];
}
