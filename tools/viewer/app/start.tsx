import { render } from 'preact';
import { PageError } from '../../../framework/report/page/page-file.ts';
import { Message } from '../parts/message.tsx';

/** Calls `fill` to render the page into its root element. Shows an error page if `fill` fails. */
export function start(fill: (root: Element) => Promise<void>): void {
  const root = document.getElementById('app') ?? document.body;
  fill(root).catch((error: unknown) => {
    const isKnown = error instanceof PageError;
    const text = isKnown ? error.message : `The viewer crashed: ${String(error)}`;
    render(null, root);
    root.replaceChildren();
    render(<Message title="This page cannot be shown" text={text} />, root);
  });
}

/** Returns the text of an element, and removes the element to free its memory. */
export function takeElementText(id: string): string | undefined {
  const holder = document.getElementById(id);
  holder?.remove();
  return holder?.textContent ?? undefined;
}
