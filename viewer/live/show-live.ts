import type { Repeatable } from '../../harness/live/spec-of-plan.ts';
import { PageError, PageFile } from '../../report/page/page-file.ts';
import { showPage } from '../app/page.tsx';
import { fromBase64, gunzipped } from '../load/gzip.ts';
import { readData } from '../load/read-data.ts';
import { RunData } from '../model/run-data.ts';
import { runModel } from '../model/run-model.ts';
import { RunApp } from '../run/run-app.ts';
import { livePage } from './live-page.tsx';
import { Live } from './live.ts';
import { Runner } from './runner.ts';

/** The ids of the elements that hold the script that runs worlds, and what it begins with. */
export const WORKER_ID = 'faultlab-worker';
export const START_ID = 'faultlab-start';

/** What stands in the page of a run that can be changed, each in base64. */
interface LiveParts {
  /** What was recorded of the run; undefined = it is computed here. */
  readonly data: string | undefined;
  readonly worker: string;
  readonly start: string;
}

/**
 * The first picture is the run that the address names, or else the recorded one: then what runs
 * worlds gets ready behind it.
 */
export async function showLive(root: Element, { data, worker, start }: LiveParts): Promise<void> {
  const own = JSON.parse(new TextDecoder().decode(fromBase64(start))) as Repeatable;
  const runner = new Runner(async () => {
    return new TextDecoder().decode(await gunzipped(fromBase64(worker)));
  });
  const file = data === undefined ? await computed(runner, own) : await readData(data);
  const app = new RunApp(runModel(new RunData(file)));
  const live = new Live(app, runner, own.wish, own);
  if (location.hash !== '') await live.goTo(location.hash);
  showPage(root, app, livePage(live));
  void live.loadCatalogue();
}

async function computed(runner: Runner, { wish }: Repeatable): Promise<PageFile> {
  const answer = await runner.ask({ kind: 'picture', wish });
  if (answer?.kind !== 'picture') throw new PageError(answer?.why ?? 'The run was stopped.');
  return new PageFile(answer.page);
}
