/** The file name of the playground. A URL fragment such as `#lesson=figure-8` selects a run. */
export const PLAY = 'play.html';

/** The links of the site's navigation bar, with paths relative to the root of the site. */
export type SiteLinks = readonly (readonly [label: string, href: string])[];

/** The ID of the element in the checker's page that holds its links, as URI-encoded JSON. */
export const LINKS_ID = 'faultlab-links';

/** The links that every build of the site has. */
export const SITE_LINKS: SiteLinks = [
  ['Faultlab', 'index.html'],
  ['Manual', 'docs/index.html'],
  ['API', 'api/index.html'],
  ['Playground', PLAY],
  ['Systems', 'systems/index.html'],
  ['Figures', 'figures.html'],
  ['Check a history', 'check.html'],
];

/**
 * The CSS of the navigation bar on the page that checks a history.
 * @public because cli/build/pages.mjs imports it from the build
 */
export const SITE_BAR_STYLE: string = `
.site-bar {
  flex: none; display: flex; flex-wrap: wrap; align-items: baseline; gap: .1em 1.5em;
  padding: .75em max(clamp(1em, 3vw, 2.2em), 50% - 40em); border-bottom: 1px solid var(--line);
  background: var(--card); font-size: calc(.9 * clamp(16px, 11px + .42vw, 21px)); line-height: 1.6;
}
.site-bar a { color: var(--dim); text-decoration: none; }
.site-bar a:hover, .site-bar a[aria-current] { color: var(--select); }
.site-bar a:first-child { color: var(--text); font-size: 1.2em; font-weight: 700; }
@media (max-width: 40em) {
  .site-bar { gap: .4em 1.3em; font-size: 13px; }
  .site-bar a:first-child { flex-basis: 100%; }
}`;
