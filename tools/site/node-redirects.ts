/** Pages that keep the addresses of earlier versions of the site working. */
import path from 'node:path/posix';
import { html } from '../../framework/report/page/document.ts';
import type { ApiName } from './page.ts';

const MOVED: Readonly<Record<string, string>> = {
  'search.html': 'docs/index.html',
  'docs/api.html': 'api/index.html',
  'docs/glossary.html': 'docs/concepts.html',
  'docs/go-grading.html': 'docs/go.html#look-for-bugs-that-the-tests-miss',
  'docs/go-simulator.html': 'docs/go-reference.html#in-the-simulator',
  'docs/metrics.html': 'docs/formats.html#metrics',
  'docs/reports.html': 'docs/debugging.html#the-parts-of-a-report',
  'docs/systems.html': 'docs/grading.html#systems-of-the-reading-list',
  'api/modules.html': 'api/index.html',
};

/** The folder in which each kind of name had a page of its own. */
const API_FOLDERS: Readonly<Record<string, string>> = {
  Module: 'modules',
  Function: 'functions',
  Class: 'classes',
  Interface: 'interfaces',
  TypeAlias: 'types',
  Variable: 'variables',
};

/** Returns the HTML of each redirecting page, by path. */
export function redirects(api: readonly ApiName[]): Map<string, string> {
  const names = api
    .filter(({ kind }) => kind in API_FOLDERS)
    .map(({ module, name, kind, url }): [string, string] => {
      const file = module.replaceAll('/', '_') + (kind === 'Module' ? '' : `.${name}`);
      return [`api/${API_FOLDERS[kind]}/${file}.html`, url.replace('.md', '.html')];
    });
  // A module that has a page per topic was a single page.
  const split = api
    .filter(({ url }) => url.endsWith('/README.md'))
    .map(({ url }) => [url.replace('/README.md', '.html'), url.replace('.md', '.html')] as const);
  return new Map(
    [...Object.entries(MOVED), ...names, ...split].map(([from, to]) => {
      const address = path.relative(path.dirname(from), to);
      const page = html`<!doctype html>
        <title>Moved</title>
        <meta http-equiv="refresh" content="0; url=${address}" />
        <a href="${address}">This page has moved.</a>`;
      return [from, page.text];
    }),
  );
}
