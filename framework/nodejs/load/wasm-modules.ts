/**
 * The source of an esbuild plugin that turns an imported `.wasm` file into an ES module with the
 * same imports and exports. The plugin is text, because it runs in the bundler's child process.
 */
export const WASM_PLUGIN: string = String.raw`{
  name: 'wasm modules',
  setup({ onResolve, onLoad, resolve }) {
    onResolve({ filter: /\.wasm$/ }, async ({ path, kind, resolveDir, pluginData }) => {
      if (pluginData === true || !kind.includes('import')) return undefined;
      const found = await resolve(path, { kind, resolveDir, pluginData: true });
      return found.errors.length > 0 ? undefined : { path: found.path, pluginData: 'wasm' };
    });
    onLoad({ filter: /\.wasm$/ }, ({ path, pluginData }) => {
      if (pluginData !== 'wasm') return undefined;
      const bytes = require('node:fs').readFileSync(path), text = JSON.stringify;
      const compiled = new WebAssembly.Module(bytes);
      const sources = [...new Set(WebAssembly.Module.imports(compiled).map((one) => one.module))];
      const lines = [
        ...sources.map((source, i) => 'import * as source' + i + ' from ' + text(source) + ';'),
        'const bytes = Uint8Array.fromBase64(' + text(bytes.toString('base64')) + ');',
        'const imports = {' + sources.map((source, i) => text(source) + ': source' + i) + '};',
        'const own = new WebAssembly.Instance(new WebAssembly.Module(bytes), imports).exports;',
        ...WebAssembly.Module.exports(compiled).map(({ name, kind }, i) =>
          'const value' + i + ' = own[' + text(name) + ']' + (kind === 'global' ? '.value' : '') +
          '; export { value' + i + ' as ' + text(name) + ' };'),
      ];
      return { contents: lines.join('\n'), loader: 'js' };
    });
  },
}`;
