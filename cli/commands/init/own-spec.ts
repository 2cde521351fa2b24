import { readFileSync } from 'node:fs';
import { dirname, join, relative, resolve, sep } from 'node:path';

/** The copy of the Faultlab package that is running. */
export interface Installed {
  /** The folder that contains Faultlab's package.json. */
  readonly root: string;
  readonly name: string;
  readonly version: string;
}

/**
 * Returns the dependency specifier with which `folder` can install this same package. A package
 * from a registry is referenced by version. A tarball, a repository or a working copy is referenced
 * by its location, because the registry may have no such package, or an unrelated one with its
 * name.
 */
export function ownSpec({ root, name, version }: Installed, folder: string): string {
  const from = (path: string): string =>
    `file:${relative(resolve(folder), path).split(sep).join('/')}`;
  if (!root.split(sep).includes('node_modules')) return from(root);
  const modules = dirname(root);
  const resolved = resolvedAs(modules, name);
  if (resolved?.startsWith('file:') === true) {
    return from(resolve(dirname(modules), resolved.slice('file:'.length)));
  }
  return resolved?.startsWith('git+') === true ? resolved : `^${version}`;
}

/** Returns the source that npm recorded for a package, or undefined if npm did not install it. */
function resolvedAs(modules: string, name: string): string | undefined {
  try {
    const { packages } = JSON.parse(readFileSync(join(modules, '.package-lock.json'), 'utf8')) as {
      packages?: Readonly<Record<string, { readonly resolved?: unknown }>>;
    };
    const resolved = packages?.[`node_modules/${name}`]?.resolved;
    return typeof resolved === 'string' ? resolved : undefined;
  } catch {
    return undefined;
  }
}
