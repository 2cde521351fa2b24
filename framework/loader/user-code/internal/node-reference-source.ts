/**
 * Loads a built-in pack again from a clone's sources, so that the recorder can instrument the
 * reference implementation like a user's code. The scenarios and known bugs are loaded with it,
 * because they construct its variants. The simulator and the harness are the running ones.
 */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { posix, relative, resolve, sep } from 'node:path';
import { build, type Metafile, type Plugin } from 'esbuild';
import { nodeScriptRunner } from '../../../nodejs/load/bundle-script.ts';
import { waitForBreakpoints } from '../../../nodejs/load/editor-breakpoints.ts';
import { withBug } from '../../../definitions/define/implementation.ts';
import { bugFileOf } from '../../../pack/bug-file.ts';
import type { Pack } from '../../../pack/pack.ts';
import { runnableScenarios } from '../../../pack/registry.ts';
import { commandSources } from '../../../common/node-clone.ts';
import { packageFile } from '../../../common/node-package-file.ts';
import type { ReferenceSource } from '../bind-fixture.ts';
import { bundleOf, bundleOptions, compileBundle, errorsOf, type UserModules } from '../compile.ts';
import { sharedModules } from './node-clone-imports.ts';
import { readLayer } from './node-layer-files.ts';
import { sourcesBeside } from '../node-user-code.ts';
import { UserCodeError } from '../../../common/user-code-error.ts';
import { userCodeOf } from '../user-code.ts';

const LAB_FILE = /^(raft|kvsrv|mapreduce|shardkv)\//;

/**
 * Bundles the pack of a scenario. Only the command of a clone can call this.
 * @param bugId the known bug to enable, which belongs to `bugPack`
 * @throws UserCodeError if a source has changed since the command was built
 */
export async function loadReferenceSource(
  pack: Pack,
  scenarioName: string,
  bugId: string | undefined,
  bugPack: Pack = pack,
): Promise<ReferenceSource> {
  const root = packageFile('.');
  const modules = sharedModules();
  const contents = [pack, bugPack].map(({ file }) => `export * from './${file}';`).join('');
  const built = await build({
    ...bundleOptions(root, false),
    stdin: { contents, resolveDir: root },
    plugins: [runningSources(root, modules)],
  }).catch((error: unknown) => {
    const cause: unknown = errorsOf(error)[0]?.detail;
    throw cause instanceof UserCodeError ? cause : error;
  });
  const bug = bugPack.bugs.find(({ id }) => id === bugId);
  const imports = Object.values(built.metafile.outputs).flatMap((output) => output.imports);
  const bundle = {
    ...bundleOf(built, root),
    imported: [...new Set(imports.map(({ path }) => path))],
    recordedFiles: [
      ...protocolFiles(pack, built.metafile),
      ...(bug === undefined ? [] : [bugFileOf(bugPack, bug)!]),
    ],
  };
  const compiled = await compileBundle(bundle, pack.file!, modules, nodeScriptRunner);
  waitForBreakpoints();
  const code = userCodeOf(compiled, pack.file!, sourcesBeside(resolve(root, 'bundle.js')));
  return {
    mapStack: code.mapStack,
    files: bundle.recordedFiles,
    lowerLayer: unchangedLowerLayer(pack, bugPack),
    evaluate() {
      const exported = Object.values(code.evaluate()) as Pack[];
      const copyOf = ({ file }: Pack): Pack => exported.find((one) => one.file === file)!;
      return {
        scenario: runnableScenarios(copyOf(pack)).find(({ name }) => name === scenarioName)!,
        implementation: withBug(copyOf(bugPack).bugs.find(({ id }) => id === bugId)),
      };
    },
  };
}

function unchangedLowerLayer(
  { lowerLayerSource: layer }: Pack,
  bugPack: Pack,
): ReferenceSource['lowerLayer'] {
  if (layer === undefined || layer.lab === bugPack.lab) return undefined;
  const { texts, hash } = readLayer(layer);
  return hash === layer.hash ? texts : undefined;
}

/** Leaves the shared modules external, and rejects a source that is not the running one. */
function runningSources(root: string, modules: UserModules): Plugin {
  const fromRoot = (file: string): string => relative(root, file).replaceAll(sep, '/');
  const { hashes } = commandSources()!;
  return {
    name: 'running-sources',
    setup({ onResolve, onLoad }) {
      onResolve({ filter: /^zod$|\/(sim|porcupine-ts|framework)\// }, ({ path, resolveDir }) => {
        const name = path.startsWith('.') ? fromRoot(resolve(resolveDir, path)) : path;
        return name in modules ? { path: name, external: true } : undefined;
      });
      onLoad({ filter: /\.ts$/ }, ({ path }) => {
        const [contents, file] = [readFileSync(path), fromRoot(path)];
        const hash = createHash('sha256').update(contents).digest('hex');
        if (hash.startsWith(hashes[file] ?? 'none')) return { contents, loader: 'ts' };
        throw new UserCodeError(`${file} has changed since this command started`);
      });
    },
  };
}

/** Returns the files of the labs, or those that a system's reference.ts needs from `systems/`. */
function protocolFiles({ lab, file }: Pack, { inputs }: Metafile): string[] {
  if (lab !== undefined) return Object.keys(inputs).filter((name) => LAB_FILE.test(name));
  const found = new Set([posix.join(file!, '../reference.ts')]);
  for (const name of found)
    for (const { path } of inputs[name]?.imports ?? [])
      if (path.startsWith('systems/')) found.add(path);
  return [...found];
}
