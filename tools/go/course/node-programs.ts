/** Prepares the programs in main/ that the tests of 2026 start as separate processes. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { replaceImportPaths } from '../build/imports.ts';
import type { TestSuite } from './node-test-suite.ts';

/** The package that replaces Go's `plugin`, relative to the root of the labs. */
const PLUGIN_PACKAGE = 'faultlab/plugin';

/**
 * Links lab 1's applications into the programs that load them as plugins. A real plugin needs a C
 * compiler, and would have to be built with the same runtime.
 * @param sources the text of every Go file, by its path relative to the root of the labs
 * @returns the files to add or replace
 */
export function linkedPlugins(
  { module, files }: TestSuite,
  sources: ReadonlyMap<string, string>,
): Map<string, string> {
  const pluginPath = `${module.name}/${PLUGIN_PACKAGE}`;
  const tests = [...files].filter(([file]) => /^mr\/.*_test\.go$/.test(file));
  const mentions = tests.flatMap(([, location]) => [
    ...readFileSync(location, 'utf8').matchAll(/\b(\w+)\.so"/g),
  ]);
  const apps = [...new Set(mentions.map(([, app]) => app!))].filter((app) =>
    sources.has(`mrapps/${app}.go`),
  );
  const loaders = [...sources].filter(([file]) => /^main\/mr\w+\.go$/.test(file));
  return new Map([
    ...loaders.map(([file, text]): [string, string] => [
      file,
      replaceImportPaths(text, (imported) => (imported === 'plugin' ? pluginPath : imported)),
    ]),
    ...apps.map((app): [string, string] => [
      `${PLUGIN_PACKAGE}/${app}/${app}.go`,
      asLibrary(sources.get(`mrapps/${app}.go`)!, path.join(module.root, `mrapps/${app}.go`)),
    ]),
    [`${PLUGIN_PACKAGE}/plugin.go`, pluginSource(pluginPath, apps)],
  ]);
}

/** Turns a plugin's source into an ordinary package, whose stacks name the original file. */
function asLibrary(source: string, file: string): string {
  const text = source.replace(/^\/\/ ?(go:build|\+build) .*/gm, '');
  const renamed = text.replace(/^\uFEFF/, '').replace(/^package main\b/m, 'package app');
  return `//line ${file}:1\n${renamed}`;
}

function pluginSource(pluginPath: string, apps: readonly string[]): string {
  const entry = (app: string, i: number): string =>
    `"${app}.so": {"Map": app${i}.Map, "Reduce": app${i}.Reduce},`;
  return `package plugin

import (
"errors"
"path"
${apps.map((app, i) => `app${i} "${pluginPath}/${app}"`).join('\n')}
)

type Symbol any

type Plugin map[string]Symbol

var plugins = map[string]*Plugin{
${apps.map(entry).join('\n')}
}

func Open(file string) (*Plugin, error) {
	if found := plugins[path.Base(file)]; found != nil {
		return found, nil
	}
	return nil, errors.New("plugin: no application " + file)
}

func (p *Plugin) Lookup(name string) (Symbol, error) {
	if symbol := (*p)[name]; symbol != nil {
		return symbol, nil
	}
	return nil, errors.New("plugin: symbol " + name + " not found")
}
`;
}
