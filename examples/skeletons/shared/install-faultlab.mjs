// Puts this machine's Faultlab into node_modules. npm runs this script; see package.json.
// Faultlab is not listed as a dependency, because it is not on the npm registry, and because a path
// to it would be wrong on another machine.
import { execSync } from 'node:child_process';
import * as fs from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';

const project = import.meta.dirname;
const target = join(project, 'node_modules', 'faultlab');
/** Lists the installations that this machine has used, starting with the one that ran `init`. */
const record = join(project, '.faultlab', 'installations.json');

function readJson(file) {
  try {
    return JSON.parse(fs.readFileSync(file, 'utf8'));
  } catch {
    return undefined;
  }
}

const manifestOf = (folder) => readJson(join(folder, 'package.json'));
const versionOf = (folder) => manifestOf(folder)?.version;

function link(source, path) {
  fs.mkdirSync(dirname(path), { recursive: true });
  fs.symlinkSync(source, path, 'junction');
}

function install(source) {
  fs.rmSync(target, { recursive: true, force: true });
  // A clone has its own test libraries. Any other installation must be copied to find the project's.
  if (fs.existsSync(join(source, 'cli', 'bootstrap.mjs'))) return link(source, target);
  // npm may interrupt this script, and the version must not appear before the copy is complete.
  const partial = `${target}-partial`;
  fs.rmSync(partial, { recursive: true, force: true });
  fs.cpSync(source, partial, { recursive: true, verbatimSymlinks: true });
  for (const name of Object.keys(manifestOf(source).dependencies ?? {})) {
    const nested = join(partial, 'node_modules', name);
    const folders = createRequire(join(source, 'package.json')).resolve.paths(name);
    const found = folders.map((folder) => join(folder, name)).find((path) => fs.existsSync(path));
    if (found !== undefined && !fs.existsSync(nested)) link(found, nested);
  }
  fs.renameSync(partial, target);
}

function linkCommand() {
  const command = join(project, 'node_modules', '.bin', 'faultlab');
  fs.mkdirSync(dirname(command), { recursive: true });
  fs.rmSync(command, { force: true });
  if (process.platform !== 'win32') fs.symlinkSync('../faultlab/cli/faultlab.js', command);
  else fs.writeFileSync(`${command}.cmd`, '@node "%~dp0..\\faultlab\\cli\\faultlab.js" %*\r\n');
}

const globalCopy = join(execSync('npm root --global', { encoding: 'utf8' }).trim(), 'faultlab');
const known = [...new Set([...(readJson(record) ?? []), globalCopy])];
const [newest] = known
  .filter((folder) => folder !== target && manifestOf(folder)?.name === 'faultlab')
  .toSorted((a, b) => versionOf(b).localeCompare(versionOf(a), 'en', { numeric: true }));
if (newest === undefined) {
  console.error(
    'Faultlab is not installed on this machine, and it is not on the npm registry.\n' +
      'Get its tarball, and run: npm install -g /path/to/faultlab-VERSION.tgz\n' +
      'Then run "npm install" again.',
  );
  process.exit(1);
}
if (versionOf(target) !== versionOf(newest)) {
  install(fs.realpathSync(newest));
  console.log(`This project now uses Faultlab ${versionOf(newest)} from ${newest}`);
}
linkCommand();
fs.mkdirSync(dirname(record), { recursive: true });
fs.writeFileSync(record, `${JSON.stringify(known)}\n`);
