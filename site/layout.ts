import { html, Markup } from '../report/page/document.ts';
import { STYLE } from '../report/page/style.ts';

/** The page in which worlds run: one file for all systems, addressed by `#lesson=...` and so on. */
export const PLAY = 'play.html';

/** Where histories are pasted, and judged. */
export const CHECK = 'check.html';

/** The pack that the home page and the playground show first. */
export const FIRST_SYSTEM = 'lab3-raft';

const OWN_STYLE = `
body { max-width: 60rem; }
nav { display: flex; flex-wrap: wrap; gap: .25rem 1.25rem; margin-bottom: 2rem; font-size: 14px; }
nav a { text-decoration: none; }
a { color: var(--select); }
h1 { font-size: 1.8rem; margin-bottom: .5rem; }
.lead { font-size: 1.1rem; max-width: 44rem; }
.cards { display: grid; gap: .75rem; grid-template-columns: repeat(auto-fill, minmax(17rem, 1fr)); }
.cards .card { margin: 0; padding: .75rem 1rem; color: var(--text); text-decoration: none; }
.cards .card:hover { border-color: var(--select); }
.card b { display: block; }
iframe {
  width: 100%; height: 34rem; border: 1px solid var(--line); border-radius: 8px; margin: 1rem 0;
}
figure { margin: 1rem 0 2rem; max-width: 45rem; }
figure svg { border-radius: 8px; }
blockquote { margin: .5rem 0; padding-left: 1rem; border-left: 3px solid var(--line); }
td code { white-space: nowrap; }
@media (min-width: 70rem) { iframe { width: 68rem; margin-left: -5rem; } }
`;

export interface Page {
  readonly title: string;
  readonly body: Markup;
  /** How the page gets to the top of the site: '' or '../'. */
  readonly up: string;
}

/** A page of the site. It loads nothing but other pages beside it, and runs no script. */
export function layout({ title, body, up }: Page): string {
  // From a disk no page has an origin that "self" could mean.
  const policy = "default-src 'none'; style-src 'unsafe-inline'; frame-src 'self' file:";
  return html`<!doctype html>
    <html lang="en">
      <head>
        <meta charset="utf-8" />
        <meta name="viewport" content="width=device-width, initial-scale=1" />
        <meta http-equiv="Content-Security-Policy" content="${policy}" />
        <title>${title}</title>
        <style>
          ${new Markup(STYLE + OWN_STYLE)}
        </style>
      </head>
      <body>
        <nav aria-label="Site">
          <a href="${up}index.html"><b>Faultlab</b></a>
          <a href="${up}${PLAY}">Playground</a>
          <a href="${up}index.html#systems">Systems</a>
          <a href="${up}${CHECK}">Check a history</a>
          <a href="${up}docs/index.html">Manual</a>
        </nav>
        <main>${body}</main>
      </body>
    </html> `.text;
}

/** The playground inside of a page: loaded when it comes into sight. */
export function playing(address: string, title: string, up: string): Markup {
  return html`<iframe loading="lazy" title="${title}" src="${up}${PLAY}#${address}"></iframe>`;
}
