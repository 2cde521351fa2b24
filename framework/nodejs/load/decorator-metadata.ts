/**
 * The source of an esbuild plugin for projects that set `emitDecoratorMetadata`, as NestJS and
 * TypeORM require. esbuild ignores that option, so the project's own TypeScript compiles each file
 * that has a decorator. The plugin is text, because it runs in the bundler's child process.
 */
export const DECORATOR_PLUGIN: string = String.raw`{
  name: 'decorator metadata',
  setup({ onLoad }) {
    const fs = require('node:fs'), path = require('node:path');
    const { createRequire } = require('node:module');
    const nearestConfig = (file) => {
      const folder = path.dirname(file), config = path.join(folder, 'tsconfig.json');
      return fs.existsSync(config) ? config : folder === file ? undefined : nearestConfig(folder);
    };
    const wantsMetadata = (config) => {
      const text = fs.readFileSync(config, 'utf8').replace(/^\s*(\/\/.*|\/\*[^]*?\*\/)/gm, '');
      const [, own] = /"emitDecoratorMetadata"\s*:\s*(\w+)/.exec(text) ?? [];
      const [, parent] = /"extends"\s*:\s*"(.*?)"/.exec(text) ?? [];
      if (own !== undefined || parent === undefined) return own === 'true';
      try {
        return wantsMetadata(createRequire(config).resolve(parent));
      } catch {
        return false;
      }
    };
    onLoad({ filter: /\.[cm]?ts$/ }, ({ path: fileName }) => {
      const source = fs.readFileSync(fileName, 'utf8');
      const config = /^\s*(export )?@\w/m.test(source) ? nearestConfig(fileName) : undefined;
      if (config === undefined || !wantsMetadata(config)) return undefined;
      let ts;
      try {
        ts = createRequire(fileName)('typescript');
      } catch {}
      if (ts?.transpileModule === undefined) {
        const text = 'tsconfig.json sets emitDecoratorMetadata, which needs version 5 of the ' +
          'package typescript. Install it in the project, or run the JavaScript that tsc writes.';
        return { errors: [{ text }] };
      }
      const host = { ...ts.sys, readDirectory: () => [], onUnRecoverableConfigFileDiagnostic() {} };
      const { target = ts.ScriptTarget.ES2021, useDefineForClassFields } =
        ts.getParsedCommandLineOfConfigFile(config, {}, host).options;
      const compilerOptions = {
        ...{ target, useDefineForClassFields, module: 'esnext', inlineSourceMap: true },
        ...{ experimentalDecorators: true, emitDecoratorMetadata: true },
      };
      return { contents: ts.transpileModule(source, { fileName, compilerOptions }).outputText };
    });
  },
}`;
