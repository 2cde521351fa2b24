// Makes a fresh clone usable: installs what package-lock.json asks for and brings dist/ up to date,
// each only when needed. Run by the npm scripts, and by vitest before the end-to-end tests.
// It runs before anything is installed, so it imports no package.
//
//   node cli/bootstrap.mjs install    npm ci, unless node_modules already matches the lock file
//                                     (a folder may follow, for one with its own package.json)
//   node cli/bootstrap.mjs start      install, then build if dist/ is missing or stale
//   node cli/bootstrap.mjs build      install, then build in any case
//   node cli/bootstrap.mjs prepare    build if stale; nothing where dev dependencies are absent
//   node cli/bootstrap.mjs deep ...   install, then the deep tests (arguments go to vitest)

import { spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import path from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { builderProblem, isInstalled, viteProblem, vitestProblem } from './build/problems.cjs';
import { nodeProblem } from './node-problem.cjs';

const root = path.dirname(path.dirname(fileURLToPath(import.meta.url)));
const tsc = path.join(root, 'node_modules', 'typescript', 'bin', 'tsc');
const vite = path.join(root, 'node_modules', 'vite', 'package.json');

const PARTS_WITHOUT_VITE = ['command', 'library', 'declarations'];
const ALL_PARTS = [...PARTS_WITHOUT_VITE, 'viewer', 'playground'];

/**
 * The parts that a project of Vitest needs. The command builds a page when it first needs one.
 * @type {Record<string, string[]>}
 */
const PARTS_OF_PROJECT = { own: ['library'], e2e: ['command'], browser: ALL_PARTS };

/**
 * Vitest's globalSetup. It also updates the build before each run of the watch mode.
 * @type {(project: import('vitest/node').TestProject) => void}
 */
export function setup(project) {
  const update = () => {
    const failure = tryToBuild(PARTS_OF_PROJECT[project.name] ?? ['command', 'library']);
    // An error would end the watch mode, so tools/test-support/current-build.ts throws instead.
    if (failure !== undefined && !project.vitest.config.watch) throw new Stop(failure);
    project.provide('buildFailure', failure);
  };
  update();
  project.onTestsRerun(update);
}

/** @type {(words: string[]) => void} */
function main([mode, ...rest]) {
  if (nodeProblem !== undefined) throw new Stop(nodeProblem);
  const problem = vitestProblem();
  if (problem !== undefined) {
    if (/^(pre)?test/.test(process.env.npm_lifecycle_event ?? '')) throw new Stop(problem);
    if (process.env.npm_command !== 'exec') process.stderr.write(`Warning: ${problem}\n`);
  }
  switch (mode) {
    case 'install':
      return installIfNeeded(path.join(root, rest[0] ?? '.'));
    case 'start':
      installIfNeeded();
      return build();
    case 'build':
      installIfNeeded();
      return build(['--force', ...ALL_PARTS]);
    case 'prepare':
      // `npx faultlab` runs this script too, but the command builds only what it needs.
      if (process.env.npm_command === 'exec') return undefined;
      if (!fs.existsSync(tsc) || !fs.existsSync(vite)) return undefined;
      return build(viteProblem() === undefined ? ALL_PARTS : PARTS_WITHOUT_VITE);
    case 'deep':
      installIfNeeded();
      return testDeep(rest);
    default:
      throw new Stop(`usage: node cli/bootstrap.mjs install | start | build | prepare | deep`, 64);
  }
}

/** An error that ends the process with only its message, without a stack trace. */
class Stop extends Error {
  /** @param {string} message */
  constructor(message, code = 1) {
    super(message);
    this.code = code;
  }
}

// --- dependencies -------------------------------------------------------------------------------

function installIfNeeded(cwd = root) {
  if (isInstalled(cwd)) return;
  process.stderr.write('Installing dependencies (npm ci), once ...\n');
  // Inside an npm script, npm_execpath is npm's entry file. Otherwise the shell has to find npm.
  // Skip our prepare script, because the next step builds if necessary.
  const args = ['ci', '--ignore-scripts', '--no-audit', '--no-fund'];
  const npm = process.env.npm_execpath;
  const result = npm?.endsWith('.js')
    ? spawnSync(process.execPath, [npm, ...args], { cwd, stdio: 'inherit' })
    : spawnSync(`npm ${args.join(' ')}`, { cwd, stdio: 'inherit', shell: true });
  if (result.status !== 0) throw new Stop('npm ci failed; see its output above.');
}

// --- build --------------------------------------------------------------------------------------

/** Builds those of the parts that are out of date. */
function build(parts = ALL_PARTS) {
  const failure = tryToBuild(parts);
  if (failure !== undefined) throw new Stop(failure);
}

/**
 * Returns a sentence if the build has failed.
 * @type {(parts: string[]) => string | undefined}
 */
function tryToBuild(parts) {
  const args = [path.join(root, 'cli', 'build', 'build.mjs'), ...parts];
  const builder = spawnSync(process.execPath, args, { cwd: root, stdio: 'inherit' });
  return builder.status === 0 ? undefined : `The build failed; ${builderProblem(builder)}.`;
}

// --- deep tests ---------------------------------------------------------------------------------

/** @type {(args: string[]) => void} */
function testDeep(args) {
  const vitest = path.join(root, 'node_modules', 'vitest', 'vitest.mjs');
  const env = { ...process.env, FAULTLAB_DEEP: '1' };
  const all = [vitest, 'run', '--project', 'deep', ...args];
  const result = spawnSync(process.execPath, all, { cwd: root, env, stdio: 'inherit' });
  process.exitCode = result.status ?? 1;
}

if (process.argv[1] && import.meta.url === pathToFileURL(fs.realpathSync(process.argv[1])).href) {
  try {
    main(process.argv.slice(2));
  } catch (error) {
    const { message, stack } = /** @type {Error} */ (error);
    process.stderr.write(`${error instanceof Stop ? message : stack}\n`);
    process.exitCode = error instanceof Stop ? error.code : 70;
  }
}
