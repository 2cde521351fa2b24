/**
 * The entry point of pages that can run simulations: the playground, and runs that can be changed.
 */
import { CONFIG_ID, type PlaygroundConfig } from '../../framework/report/page/playground-config.ts';
import { start, takeElementText } from './app/start.tsx';
import { postToParent } from './live/channels.ts';
import { DATA_ID, readData, wantsOriginal } from './load/read-data.ts';
import { showPlayground } from './play/show-playground.tsx';

start(async (root) => {
  const data = takeElementText(DATA_ID);
  const json = takeElementText(CONFIG_ID);
  // A truncated file lacks the simulator's configuration, but its recorded run can still be shown.
  // The configuration of a shrunk run does not fit the original run.
  if (json === undefined || wantsOriginal()) {
    const { showRun } = await import('./play/timeline-view.tsx');
    return showRun(root, await readData(data));
  }
  const config = JSON.parse(json) as PlaygroundConfig;
  if (config.local?.isFramed === true) postToParent();
  await showPlayground(root, config, config.recorded && (await readData(data)));
});
