import { html, Markup } from '../report/page/document.ts';
import { SITE_LINKS } from '../report/page/site-links.ts';
import { STYLE } from '../report/page/style.ts';

/** The file name of the playground. A URL fragment such as `#lesson=figure-8` selects a run. */
export const PLAY = 'play.html';

/** The file name of the page that checks a history. */
export const CHECK = 'check.html';

/** The name of the simulated system that the home page and the playground show first. */
export const FIRST_SYSTEM = 'lab3-raft';

const SITE_STYLE = `
body { max-width: none; padding: 0 0 4rem; }
nav.site {
  display: flex; flex-wrap: wrap; align-items: baseline; gap: .25rem 1.4rem; padding: 13px 20px;
  border-bottom: 1px solid var(--line); background: var(--card); font-size: 14.5px;
}
nav.site a { color: var(--dim); text-decoration: none; }
nav.site a:hover { color: var(--select); }
nav.site a:first-child { color: var(--text); font-size: 17px; font-weight: 700; }
main { max-width: 80rem; margin: 0 auto; padding: 1.5rem 20px 0; }
a { color: var(--select); }
h1 { font-size: 1.9rem; line-height: 1.2; margin-bottom: .4rem; }
h2 { font-size: 1.3rem; }
.lead { max-width: 62rem; font-size: 1.05rem; color: var(--dim); }
.prose { max-width: 60rem; min-width: 0; overflow-wrap: break-word; }
.prose p, .prose ul, .prose ol { max-width: 52rem; }
.prose p { margin: .7rem 0; }
.prose img { max-width: 100%; height: auto; border: 1px solid var(--line); border-radius: 8px; }
.cards { display: grid; gap: .75rem; grid-template-columns: repeat(auto-fill, minmax(14rem, 1fr)); }
.cards .card { margin: 0; padding: .8rem 1rem; border-radius: 12px; }
.card b, .card span { display: block; }
.card span { font-size: 13px; }
a.card { color: var(--text); text-decoration: none; }
a.card:hover { border-color: var(--select); }
.card ul { margin: .4rem 0 0; padding: 0; list-style: none; font-size: 14px; }
.card li { margin-top: .3rem; }
.card h3 { margin: 0; }
.card h3 a { color: var(--text); }
.card a:not(:hover) { text-decoration: none; }
iframe {
  display: block; width: 100%; height: clamp(35rem, 100vh - 13rem, 44rem); margin: 1rem 0;
  border: 1px solid var(--line); border-radius: 14px;
}
figure.card { display: flex; flex-wrap: wrap; gap: .5rem 2rem; padding: .5rem; margin: 1rem 0; }
figure.card > .scroll { flex: 0 1 600px; }
figure.card figcaption { flex: 1 1 20rem; min-width: 0; padding: .5rem; font-size: 14px; }
figure.card span { display: inline; font-size: inherit; }
figure.card table { color: var(--text); }
figure.card th { white-space: normal; }
figure.card p a:not(:hover) { text-decoration: underline; }
h2 a { color: inherit; text-decoration: none; }
summary { margin: .5rem 0; color: var(--select); cursor: pointer; }
blockquote { margin: .5rem 0; padding-left: 1rem; border-left: 3px solid var(--line); }
td { vertical-align: top; }
td code, .prose :not(pre) > code { white-space: nowrap; }
.prose :not(pre) > code.long { white-space: normal; }
.prose th { white-space: normal; vertical-align: bottom; }
.prose .scroll { margin: .7rem 0; }
.prose pre { border: 1px solid var(--line); }
.manual { display: grid; grid-template-columns: minmax(0, 1fr); gap: 1rem 3rem; }
.manual nav ul { margin: 0; padding: 0; list-style: none; font-size: 14px; }
.manual nav li { margin-bottom: .45rem; }
.manual nav a { text-decoration: none; }
.manual nav [aria-current] { color: var(--text); font-weight: 600; }
@media (min-width: 62rem) {
  figure.card figcaption > table td:first-child { min-width: 7.5rem; }
  figure.card td .good, figure.card td .bad { white-space: nowrap; }
  .manual { grid-template-columns: 15rem minmax(0, 1fr); }
  .manual nav { order: -1; padding-top: .5rem; }
}
@media (max-width: 40rem) { main { padding-inline: 10px; } iframe { height: 46rem; } }
`;

export interface Page {
  readonly title: string;
  readonly body: Markup;
  /** The relative path from the page to the root of the site: `''` or `'../'`. */
  readonly up: string;
}

/** Renders a page of the site. The page runs no script, and loads only other files of the site. */
export function layout({ title, body, up }: Page): string {
  // The Content Security Policy also allows `file:`, because a page that is opened from disk has no
  // origin that 'self' could match.
  const policy =
    "default-src 'none'; style-src 'unsafe-inline'; frame-src 'self' file:; img-src 'self' file:";
  return html`<!doctype html>
    <html lang="en">
      <head>
        <meta charset="utf-8" />
        <meta name="viewport" content="width=device-width, initial-scale=1" />
        <meta http-equiv="Content-Security-Policy" content="${policy}" />
        <title>${title}</title>
        <style>
          ${new Markup(STYLE + SITE_STYLE)}
        </style>
      </head>
      <body>
        <nav class="site" aria-label="Site">
          ${SITE_LINKS.map(([label, href]) => html`<a href="${up}${href}">${label}</a>`)}
        </nav>
        <main>${body}</main>
      </body>
    </html> `.text;
}

/** Embeds the playground in a page. `address` is its URL fragment, such as `system=paxos`. */
export function playgroundFrame(address: string, title: string, up: string): Markup {
  return html`<iframe
    title="${title}"
    src="${up}${PLAY}#${address}"
    allow="clipboard-write"
  ></iframe>`;
}
