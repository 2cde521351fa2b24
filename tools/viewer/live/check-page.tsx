import { render, type VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { PageFile } from '../../../framework/report/page/page-file.ts';
import { LINKS_ID, type SiteLinks } from '../../../framework/report/page/site-links.ts';
import { Page } from '../app/page.tsx';
import { takeElementText } from '../app/start.tsx';
import { HistoryApp } from '../history/history-app.ts';
import { HistoryData } from '../history/history-data.ts';
import { HISTORY_PAGE } from '../history/history-page.tsx';
import { gunzipped } from '../load/gzip.ts';
import { EXAMPLES } from './check-examples.ts';
import { CheckForm } from './check-form.tsx';
import type { CheckRequest, Judged } from './check-worker.ts';

/** The ID of the element that holds the checker's worker script. */
export const CHECKER_ID = 'faultlab-checker';

/** The fragment of the page's URL while it shows a result. */
const RESULT = '#result';

/** Shows the site's navigation, and below it either the form for a history or the result. */
export function showChecker(root: Element, worker: string): void {
  const links = JSON.parse(decodeURIComponent(takeElementText(LINKS_ID)!)) as SiteLinks;
  root.replaceChildren();
  render(<Checker worker={worker} links={links} />, root);
}

function Checker({ worker, links }: { readonly worker: string; readonly links: SiteLinks }): VNode {
  const [request, setRequest] = useState({ text: EXAMPLES[0]!.text, model: '', level: '' });
  const [app, setApp] = useState<HistoryApp | undefined>(undefined);
  const [isShown, setShown] = useState(false);
  // The result is an entry in the browser's history, so that Back returns to the form.
  useEffect(() => addEventListener('popstate', () => setShown(location.hash === RESULT)), []);
  const check = async (): Promise<string | undefined> => {
    const judged = await checkInWorker(worker, request);
    if ('why' in judged) return judged.why;
    setApp(new HistoryApp(new HistoryData(new PageFile(judged.page))));
    setShown(true);
    history.pushState({}, '', RESULT);
    return undefined;
  };
  const change = (fields: Partial<CheckRequest>): void =>
    setRequest((before) => ({ ...before, ...fields }));
  return (
    <div class="shell check-page">
      <SiteBar links={links} />
      {isShown && app !== undefined ? (
        <>
          <Assumptions app={app} />
          <Page app={app} parts={HISTORY_PAGE} />
        </>
      ) : (
        <CheckForm request={request} change={change} check={check} />
      )}
    </div>
  );
}

/** The way back to the form, and the notes on how the history's text was read. */
function Assumptions({ app }: { readonly app: HistoryApp }): VNode {
  return (
    <section class="assumptions" aria-label="How the history was read">
      <button type="button" onClick={() => history.back()}>
        ← Edit the history
      </button>
      <div tabIndex={0}>
        {app.data.about.remarks.map((text) => (
          <p key={text}>{text.replace(/\.?$/, '.')}</p>
        ))}
      </div>
    </section>
  );
}

async function checkInWorker(worker: string, request: CheckRequest): Promise<Judged> {
  const code = await gunzipped(Uint8Array.fromBase64(worker));
  const url = URL.createObjectURL(new Blob([code], { type: 'text/javascript' }));
  const thread = new Worker(url);
  try {
    return await new Promise<Judged>((resolve) => {
      thread.addEventListener('message', ({ data }: MessageEvent<Judged>) => resolve(data));
      thread.addEventListener('error', ({ message }) => resolve({ why: message }));
      thread.postMessage(request);
    });
  } finally {
    thread.terminate();
    URL.revokeObjectURL(url);
  }
}

function SiteBar({ links }: { readonly links: SiteLinks }): VNode {
  return (
    <nav class="site-bar" aria-label="Site">
      {links.map(([label, href]) => (
        <a key={href} href={href} aria-current={href === 'check.html' ? 'page' : undefined}>
          {label}
        </a>
      ))}
    </nav>
  );
}
