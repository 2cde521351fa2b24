/** Edits a bundle where esbuild links modules differently from Node.js. No line moves. */
import { FILE_SCOPE } from '../runtime/global-names.ts';

/** Matches esbuild's function that wraps a CommonJS file, whose `module` has only `exports`. */
const COMMONJS_HELPER = /^(var __commonJS\d* = )\(cb, mod\) => [^]*?^\};$/m;

/** Matches esbuild's function that returns the result of `require` for an ES module. */
const REQUIRE_HELPER = /^(var __toCommonJS\d* = )\(mod\) => (.*);$/m;

/** Matches the call of that function which creates the entry file's own exports. */
const ENTRY_EXPORTS = /^(module\.exports = __toCommonJS\d*\([\w$]+)\);$/m;

/** Matches the start of an `import()` of a computed name, which esbuild turns into a `require`. */
const COMPUTED_IMPORT = /=> __toESM\d*\((?:__)?require(?=\((?!"[^"]*"\)))/g;

export function withNodeModuleRules(code: string): string {
  return code
    .replace(
      COMMONJS_HELPER,
      (helper, start: string) => `${start}${FILE_SCOPE}.define;${helper.replaceAll(/[^\n]/g, '')}`,
    )
    .replace(REQUIRE_HELPER, `$1(mod, isEntry) => isEntry ? $2 : ${FILE_SCOPE}.requiredValue($2);`)
    .replace(ENTRY_EXPORTS, '$1, true);')
    .replaceAll(COMPUTED_IMPORT, '$&.namespaceOf');
}

/** Returns the export named `module.exports` if there is one, as `require` does, or all exports. */
export function requiredValue(exports: unknown): unknown {
  const name = 'module.exports';
  return Object.hasOwn(Object(exports) as object, name) ? Reflect.get(exports!, name) : exports;
}
