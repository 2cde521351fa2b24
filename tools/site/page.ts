/** The addresses and the building blocks that the site's generated Markdown pages share. */
import type { KnownBug } from '../../framework/definitions/define/known-bug.ts';
import { isSwitch } from '../../framework/loader/live/execute-spec.ts';
import { html, type Markup } from '../../framework/report/page/document.ts';
import { PLAY } from '../../framework/report/page/site-links.ts';

/** The file name of the page that checks a history. */
export const CHECK = 'check.html';

/** The name of the simulated system that the home page and the playground show first. */
export const FIRST_SYSTEM = 'lab3-raft';

/** A module or an export in the API reference. */
export interface ApiName {
  readonly name: string;
  /** The Markdown page and the anchor, from the root of the site. */
  readonly url: string;
}

/** The parts of the site that depend on how it is built. */
export interface SiteOptions {
  /** The file name of the package, which is in the root of the site. */
  readonly tarball: string;
  /** The address of the repository's web pages, without a final slash. */
  readonly repository?: string | undefined;
  readonly hasCourse: boolean;
  readonly api: readonly ApiName[];
}

/** Returns a page that has neither a sidebar nor a list of contents. */
export function widePage(markdown: string): string {
  return `---\nsidebar: false\naside: false\npageClass: wide-page\n---\n${markdown}`;
}

/** Turns HTML into a block of Markdown. A blank line would end the block, so it gets one line. */
export function embedded(markup: Markup): string {
  return `\n<div class="embedded">${markup.text.replaceAll(/\s*\n\s*/g, ' ')}</div>\n`;
}

/** Embeds another page, such as the playground. */
export function frame(address: string, title: string): string {
  return embedded(
    html`<iframe title="${title}" src="${address}" allow="clipboard-write"></iframe>`,
  );
}

/**
 * Returns the address at which the playground runs a bug. Returns undefined for a bug that is
 * injected by editing a source file, because a browser cannot compile the edit.
 */
export function bugAddress(bug: KnownBug): string | undefined {
  return isSwitch(bug) ? `${PLAY}#bug=${bug.id}` : undefined;
}
