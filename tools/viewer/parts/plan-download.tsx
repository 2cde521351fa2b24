import type { VNode } from 'preact';
import type { RunData } from '../model/run-data.ts';
import { download } from './download.ts';

/** Offers the plan of a run as a file, with the command that repeats it. */
export function PlanDownload({ data }: { readonly data: RunData }): VNode | null {
  const { plan, about } = data;
  if (plan.length === 0) return null;
  const { scenario, digest } = about.result;
  // The digest keeps the name apart from those of earlier downloads, which a browser would number.
  const name = `${`${scenario}-${digest.slice(0, 8)}`.replaceAll(/\W+/g, '-')}.json`;
  const save = (): void => download(new File([plan.slice()], name, { type: 'application/json' }));
  return (
    <div class="plan-download">
      <p>
        <button type="button" onClick={save}>
          Download the plan
        </button>{' '}
        and repeat this run in a terminal:
      </p>
      <pre>npx faultlab replay {name}</pre>
    </div>
  );
}
