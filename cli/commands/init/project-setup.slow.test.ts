import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readManifest } from '../../options/manifest.ts';
import { INSTALL_SCRIPT, projectVersionNote } from '../../options/project-version.ts';
import { setUpProject } from './project-setup.ts';
import { writeSkeleton } from './skeletons.ts';
import { scratchFolder } from '../../../tools/test-support/scratch-folder.ts';

const root = scratchFolder('faultlab-setup-');

const read = (...path: string[]): string => readFileSync(join(root, ...path), 'utf8');

/** npm replaces a UUID in its output with asterisks. */
const UUID = '3f2b8c1e-7a4d-4e6b-9c05-1d2e3f4a5b6c';

test("a clone uses the other machine's installation, and notices that it is outdated", () => {
  const [clone, prefix] = [join(root, 'clone'), join(root, UUID, 'prefix')];
  for (const name of writeSkeleton('paxos', join(root, 'first')))
    cpSync(join(root, 'first', name), join(clone, name));
  const env = { ...process.env, npm_config_prefix: prefix };
  const install = (): string =>
    spawnSync(process.execPath, [INSTALL_SCRIPT], { cwd: clone, env }).output.join('');
  expect(install()).toContain('Faultlab is not installed on this machine');

  const installed = join(prefix, 'lib/node_modules/faultlab');
  mkdirSync(installed, { recursive: true });
  writeFileSync(join(installed, 'package.json'), '{"name":"faultlab","version":"0.1.0"}');
  expect(install()).toContain('This project now uses Faultlab 0.1.0');
  expect(projectVersionNote(join(clone, 'src'))).toContain('this project has Faultlab 0.1.0, but');
});

test("an older project loses its path to Faultlab, and keeps the user's additions", () => {
  const project = join(root, 'old');
  mkdirSync(project);
  const devDependencies = { faultlab: 'file:../faultlab', vitest: '4' };
  const manifest = { scripts: { postinstall: 'mine' }, devDependencies };
  writeFileSync(join(project, 'package.json'), JSON.stringify(manifest));
  writeFileSync(join(project, '.gitignore'), 'node_modules/\nnotes');
  setUpProject(project);
  setUpProject(project);

  expect(readManifest(project).devDependencies).toEqual({ vitest: '4' });
  expect(readManifest(project).scripts?.['postinstall']).toBe(`node ${INSTALL_SCRIPT} && mine`);
  expect(read('old/.gitignore')).toBe('node_modules/\nnotes\n.faultlab/\n');
  expect(read('old/README.md').match(/## On another machine/g)).toHaveLength(1);
});

test('the text of files that are not in UTF-8 is kept', () => {
  const project = join(root, 'encodings');
  const file = (name: string): string => join(project, name);
  mkdirSync(project);
  writeFileSync(file('package.json'), '{"author":"René"}', 'latin1');
  writeFileSync(file('README.md'), '# Café', 'latin1');
  writeFileSync(file('.gitignore'), '\uFEFFrésumé', 'utf16le');
  expect(() => setUpProject(project)).toThrow(/package\.json.*UTF-8/);
  writeFileSync(file('package.json'), '{}');
  setUpProject(project);

  expect(readFileSync(file('README.md'), 'latin1')).toMatch(/^# Café\n[^]*On another machine/);
  expect(read('encodings/.gitignore')).toBe('résumé\nnode_modules/\n.faultlab/\n');
});

test('a new repository is accepted, and keeps its README', () => {
  mkdirSync(join(root, 'repository/.git'), { recursive: true });
  writeFileSync(join(root, 'repository/README.md'), '# Mine');
  writeSkeleton('kv', join(root, 'repository'));

  expect(read('repository/README.md')).toMatch(/^# Mine\n\n# Distributed systems labs/);
});
