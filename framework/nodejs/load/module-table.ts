/** The CommonJS modules of one evaluation of a bundle. */
import { dirname } from 'node:path';
import { beforeModuleRuns } from '../runtime/patches.ts';

export interface Module {
  exports: Record<string, unknown>;
  loaded: boolean;
}

type Definition = (this: unknown, exports: unknown, module: Module) => void;

/** The services of the loader that the table needs. */
interface Loader {
  /** Returns the path under which the process sees a real file. */
  readonly pathOf: (file: string) => string;
  /** Returns the `require` function of a real file. */
  readonly requireOf: (file: string) => unknown;
}

/**
 * Holds each CommonJS file's module by its real path. The bundles of files that are required by a
 * computed name use the same table, so that they share their dependencies with the program.
 */
export class ModuleTable {
  /** The value of `require.cache`. A module that is deleted from it is evaluated again. */
  readonly cache: Record<string, Module> = Object.create(null) as Record<string, Module>;
  main: Module | undefined = undefined;
  private readonly loaders = new Map<string, () => unknown>();
  private readonly loader: Loader;
  /** The module that is being evaluated. */
  private parent: Module | null = null;

  constructor(loader: Loader) {
    this.loader = loader;
  }

  /** Creates the `module` object of a file, and adds it to the cache. */
  create(file: string): Module {
    const filename = this.loader.pathOf(file);
    const module = {
      id: filename,
      filename,
      path: dirname(filename),
      paths: [],
      children: [],
      exports: {},
      loaded: false,
      parent: this.parent ?? this.main ?? null,
      require: (name: string) => (this.loader.requireOf(file) as (id: string) => unknown)(name),
    };
    this.cache[filename] = module;
    return module;
  }

  /** Registers the code of a file. Returns a function that evaluates it once, like `require`. */
  define(file: string, definition: Definition): () => unknown {
    let filename: string | undefined;
    const load = (): unknown => {
      filename ??= this.loader.pathOf(file);
      const cached = this.cache[filename];
      if (cached !== undefined) return cached.exports;
      beforeModuleRuns();
      const { parent } = this;
      const module = (this.parent = this.create(file));
      try {
        definition.call(module.exports, module.exports, module);
        module.loaded = true;
        return module.exports;
      } finally {
        this.parent = parent;
        if (!module.loaded) delete this.cache[filename];
      }
    };
    this.loaders.set(file, load);
    return load;
  }

  /** Returns the exports of a file. Calls `evaluate` if no bundle has defined that file. */
  require(file: string, evaluate: () => unknown): unknown {
    const cached = this.cache[this.loader.pathOf(file)];
    return cached === undefined ? (this.loaders.get(file) ?? evaluate)() : cached.exports;
  }
}
