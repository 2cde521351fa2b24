import { join } from 'node:path';
import { playgroundSpec } from '../../../framework/loader/live/playground-spec.ts';
import type { RunSpec } from '../../../framework/pack/run-spec.ts';
import { isPath } from '../../../framework/loader/load/node-load-fixture.ts';
import { ExitCode } from '../../../framework/definitions/judge/exit-code.ts';
import { isSimulatorOwn, playgroundPage } from '../../../framework/report/page/node-html-page.ts';
import { writeFile } from '../../../framework/common/node-write-file.ts';
import { OUTPUT } from '../../../framework/report/store/node-output-folder.ts';
import type { FixtureOptions } from '../../options/fixture-options.ts';
import { fixtureSpec } from '../../options/fixture-spec.ts';
import { packs } from '../../../scenarios/loaded-packs.ts';
import { withoutAlias } from '../../../framework/definitions/define/lab-alias.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';
import { onInterrupt } from '../../terminal/interrupt.ts';
import { print } from '../../terminal/output.ts';
import { openInBrowser } from '../../serve/open-in-browser.ts';
import { servePage } from '../../serve/serve-page.ts';
import { packNamed, withSettings } from '../../serve/played-code.ts';
import { serveCode } from '../../serve/serve-code.ts';
import { projectFor } from './project.ts';
import { Registry } from '../../../framework/pack/registry.ts';

export interface PlayCommandOptions extends Pick<
  FixtureOptions,
  'impl' | 'reference' | 'pack' | 'set'
> {
  /** True to play the reference implementation even inside a project. */
  readonly lessons?: boolean;
  readonly seed?: string;
  /** Path of the page. Default: `.faultlab/play.html`. */
  readonly out?: string;
  readonly serve?: boolean;
  /** False for `--no-open`. By default the page is opened if there is a terminal and a display. */
  readonly open?: boolean;
}

const TITLE = 'Playground · Faultlab';
const COMPILED_NOTE = "The page contains this clone's labs and systems in compiled form.";

/**
 * `play [system]`: opens the playground. The built-in systems run in one self-contained page. A
 * user's code runs in this process, which serves the page.
 */
export async function playCommand(
  named: string | undefined,
  given: PlayCommandOptions,
): Promise<number> {
  if (given.impl === 'reference')
    return await playCommand(named, { ...given, impl: undefined, lessons: true });
  const project = await projectFor(named, given);
  const what = (given.pack ? named : named && withoutAlias(named)) ?? project?.lastEdited;
  const options = { ...given, impl: given.impl ?? project?.impl };
  const { impl, reference, pack, out, serve = false, open = true } = options;
  if (options.seed === '') throw new UsageError('--seed is empty; give a number or a string');
  // Reject invalid options before any code is loaded.
  fixtureSpec('', options);
  const withSeed = (spec: RunSpec): RunSpec => ({ ...spec, seed: options.seed ?? spec.seed });
  const scenarioFile = what !== undefined && isPath(what) ? what : undefined;
  if ((impl ?? pack ?? scenarioFile) === undefined)
    return await playBuiltIn(what ?? 'raft', withSeed, { ...options, serve, open });
  if (out !== undefined) {
    throw new UsageError('--out cannot be used with your own code, because a file cannot run it');
  }
  return await serveCode(
    {
      title: TITLE,
      code: { impl, reference, packs: pack, scenarioFile, set: options.set },
      wanted: scenarioFile === undefined ? what : undefined,
      opening: ({ start }) => ({ start: withSeed(start) }),
    },
    onInterrupt(),
    open,
  );
}

async function playBuiltIn(
  what: string,
  withSeed: (spec: RunSpec) => RunSpec,
  options: PlayCommandOptions,
): Promise<number> {
  const pack = packNamed(packs, what);
  const { out = join(OUTPUT, 'play.html'), serve = false, open = true } = options;
  if (serve && options.out !== undefined) {
    throw new UsageError('--serve cannot be combined with --out, because it writes no file');
  }
  const isScenario = pack.scenarios.some(({ name }) => name === what);
  const start = withSeed(isScenario ? { scenario: what, seed: '1' } : playgroundSpec(pack));
  const scenario = new Registry([pack]).scenario(start.scenario);
  const html = playgroundPage(TITLE, pack.name, withSettings(start, scenario, options.set));
  if (serve) return await servePage(() => html, onInterrupt(), open);
  writeFile(out, html);
  print(out);
  if (isSimulatorOwn()) process.stderr.write(`${COMPILED_NOTE}\n`);
  if (open) openInBrowser(out);
  return ExitCode.asExpected;
}
