/**
 * The page of what was recorded, and of histories that are pasted. Texts of a run become text
 * nodes, never markup.
 */
import { PageError, type PageFile } from '../report/page/page-file.ts';
import { showPage } from './app/page.tsx';
import { start, taken } from './app/start.tsx';
import { HistoryApp } from './history/history-app.ts';
import { HistoryData } from './history/history-data.ts';
import { HISTORY_PAGE } from './history/history-page.tsx';
import { CHECKER_ID, showChecker } from './live/check-page.tsx';
import { DATA_ID, readData } from './load/read-data.ts';
import { showRun } from './play/show-run.tsx';

start(async (root) => {
  const checker = taken(CHECKER_ID);
  if (checker === undefined) show(root, await readData(taken(DATA_ID)));
  else showChecker(root, checker);
});

/** @throws PageError if it is damaged, or nothing that this viewer knows */
function show(root: Element, file: PageFile): void {
  switch (file.kind) {
    case 'run':
      showRun(root, file);
      break;
    case 'history':
      showPage(root, new HistoryApp(new HistoryData(file)), HISTORY_PAGE);
      break;
    default:
      throw new PageError(
        `This page holds a "${String(file.kind)}", which its viewer cannot show.`,
      );
  }
}
