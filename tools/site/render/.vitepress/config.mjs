// Configures VitePress. ../../node-main.ts writes the pages and the settings, and starts the build.
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { slug } from 'github-slugger';
import { defineConfig } from 'vitepress';
import { STANDALONE } from './standalone.mjs';

const work = process.env.FAULTLAB_SITE_WORK;
const { base, repository, links, tokens, contents, api } = JSON.parse(
  readFileSync(path.join(work, 'settings.json'), 'utf8'),
);

const modules = api
  .filter(({ kind }) => kind === 'Module')
  .toSorted((a, b) => (a.name < b.name ? -1 : 1));
const isSystem = ({ name }) => name.startsWith('faultlab/systems/');
const linkTo = ({ name, url }) => ({ text: name, link: `/${url}` });
const apiSidebar = [
  { text: 'Start here', link: '/api/' },
  { text: 'Modules', items: modules.filter((one) => !isSystem(one)).map(linkTo) },
  // A group that can be collapsed has a button inside a button, which screen readers cannot use.
  { text: 'Systems', items: modules.filter(isSystem).map(linkTo) },
];
const nav = links.map(([text, href]) => ({
  text,
  link: href === repository ? href : `/${href}`,
  ...(href.endsWith('/index.html') && { activeMatch: `^/${path.posix.dirname(href)}/` }),
}));

/** Highlights Faultlab's output. The grammar of a console would give all of it one colour. */
const REPORT = {
  name: 'report',
  scopeName: 'text.report',
  repository: {},
  patterns: Object.entries({
    '^\\$ .*': 'markup.bold',
    '^(VIOLATION|CRASH|FAIL)\\b': 'keyword',
    '^ *> +\\d+ \\|.*': 'keyword',
    '^(PASS|OK)\\b': 'entity.name.tag',
    '(?<= )\\^ .*': 'constant',
    '(?<=\\d  )fault .*': 'variable',
    '^ *(\\d+\\.\\d{3}(?=  )|(\\d+|\\.\\.\\.)? *\\|)| (<-|#) .*': 'comment',
  }).map(([match, name]) => ({ match, name })),
};

/**
 * Makes Vue insert each page as plain HTML. The pages use no components, braces in them stay text,
 * and the build need not compile their thousands of elements as templates.
 */
function renderAsHtml(md) {
  const render = md.render.bind(md);
  md.renderHtml = render;
  md.render = (source, env) => {
    const html = render(source.replaceAll(/^```console$/gm, '```report'), env);
    return `<div v-html="${md.utils.escapeHtml(JSON.stringify(html))}"></div>`;
  };
}

/** Returns the HTML to index. The interfaces of the labs and systems would swamp the results. */
function searchedHtml(source, env, md) {
  if (/^api\/faultlab\/(systems|raft|kvsrv|shardkv|mapreduce)/.test(env.relativePath)) return '';
  const html = md.renderHtml(source, env);
  if (env.frontmatter?.search === false) return '';
  return html
    .replaceAll(/<div class="embedded">.*/g, '')
    .replaceAll(/<h(\d) id="(parameters|returns|type-|inherited|extend|throws|overr).*/g, '');
}

export default defineConfig({
  title: 'Faultlab',
  description: 'A deterministic simulator for distributed systems',
  base,
  srcDir: path.join(work, 'pages'),
  outDir: path.join(work, 'built'),
  cacheDir: path.join(work, 'cache'),
  metaChunk: true,
  // The playground follows the system's theme, so the pages around it do too.
  appearance: 'force-auto',
  head: [
    ['link', { rel: 'icon', href: 'data:,' }],
    ['style', {}, tokens],
  ],
  ignoreDeadLinks: [STANDALONE],
  markdown: {
    // Use the same anchors as GitHub, so that links work in both places.
    anchor: { slugify: (heading) => slug(heading) },
    attrs: { disable: true },
    theme: { light: 'github-light-high-contrast', dark: 'github-dark-default' },
    languageAlias: { edn: 'clojure' },
    languages: [REPORT],
    config: renderAsHtml,
  },
  themeConfig: {
    nav,
    sidebar: { '/api/': apiSidebar, '/': contents },
    outline: [2, 3],
    search: {
      provider: 'local',
      options: {
        detailedView: true,
        _render: searchedHtml,
        miniSearch: { searchOptions: { combineWith: 'AND' } },
      },
    },
  },
});
