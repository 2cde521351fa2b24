/** The links of the site's navigation bar, with paths relative to the root of the site. */
export const SITE_LINKS: readonly (readonly [label: string, href: string])[] = [
  ['Faultlab', 'index.html'],
  ['Playground', 'play.html'],
  ['Systems', 'index.html#systems'],
  ['Figures', 'figures.html'],
  ['Check a history', 'check.html'],
  ['Manual', 'docs/index.html'],
];
