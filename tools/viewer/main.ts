/**
 * The entry point of pages that run no simulations: recorded runs, histories and the checker.
 * Strings from a run are always rendered as text, never as markup.
 */
import { PageError, type PageFile } from '../../framework/report/page/page-file.ts';
import { showPage } from './app/page.tsx';
import { start, takeElementText } from './app/start.tsx';
import { HistoryApp } from './history/history-app.ts';
import { HistoryData } from './history/history-data.ts';
import { HISTORY_PAGE } from './history/history-page.tsx';
import { CHECKER_ID, showChecker } from './live/check-page.tsx';
import { DATA_ID, readData } from './load/read-data.ts';
import { showRun } from './play/show-run.tsx';

start(async (root) => {
  const checker = takeElementText(CHECKER_ID);
  if (checker === undefined) show(root, await readData(takeElementText(DATA_ID)));
  else showChecker(root, checker);
});

/**
 * Renders the run or history in `file`. Throws PageError if it is damaged or of an unknown kind.
 */
function show(root: Element, file: PageFile): void {
  switch (file.kind) {
    case 'run':
      showRun(root, file);
      break;
    case 'history':
      showPage(root, new HistoryApp(new HistoryData(file)), HISTORY_PAGE);
      break;
    default:
      throw new PageError(`This page contains data of the unknown kind "${String(file.kind)}".`);
  }
}
