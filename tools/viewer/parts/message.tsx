import type { VNode } from 'preact';

/** The error page, which is shown if the page's data cannot be loaded or displayed. */
export function Message({ title, text }: { readonly title: string; readonly text: string }): VNode {
  return (
    <main class="message">
      <h1>{title}</h1>
      <p role="alert">{text}</p>
      <p class="dim">
        To create the page again, run <code>npx faultlab view</code> or{' '}
        <code>npx faultlab play</code>.
      </p>
    </main>
  );
}
