/** The thread of a page in which worlds run: the same catalogue that the command has. */
import './no-eval.ts';
import { Registry } from '../../harness/define/registry.ts';
import { VERSION } from '../../harness/define/version.ts';
import { isSwitch, executeSpec } from '../../harness/live/execute-spec.ts';
import { parseRunSpec } from '../../harness/live/parse-run-spec.ts';
import type { Platform } from '../../harness/run/run-job.ts';
import { runPage } from '../../report/page/run-page.ts';
import { packs } from '../../scenarios/catalogue.ts';
import { browserHost } from './browser-host.ts';
import type { Answer, CatalogueInfo, Order } from './protocol.ts';

// Taken before any world runs: its guards replace what code of nodes may not use.
const reply = postMessage.bind(globalThis);
const platform: Platform = {
  host: browserHost(),
  clockMs: performance.now.bind(performance),
};
const registry = new Registry(packs);

async function obey(order: Order): Promise<Answer> {
  if (order.kind === 'catalogue') return catalogue();
  const wish = parseRunSpec(order.wish);
  const { report, drawn, remarks } = await executeSpec(registry, wish, order.kind, platform);
  const { seed, verdict, check = '', digest } = report.result;
  if (order.kind === 'verdict') return { kind: 'verdict', seed, verdict, check, digest };
  const page = runPage(report, registry.viewsOf(wish.scenario), remarks);
  return { kind: 'picture', wish, page, faults: drawn.faults, remarks, digest };
}

function catalogue(): CatalogueInfo {
  const systems = packs.map(({ title, scenarios, specimens, lessons = [] }) => ({
    title,
    lessons,
    scenarios: scenarios
      .filter(({ once }) => once !== true)
      .map(({ name, description }) => ({ name, description })),
    mistakes: specimens.filter(isSwitch).map(({ id, title: what, lesson, scenarios: where }) => {
      return { id, title: what, lesson, scenarios: where };
    }),
  }));
  return { kind: 'catalogue', version: VERSION, systems };
}

addEventListener('message', ({ data }: MessageEvent<Order>) => {
  obey(data).then(
    (answer) => {
      const moved = answer.kind === 'picture' ? [answer.page.buffer] : [];
      reply(answer, { transfer: moved });
    },
    (error: unknown) => {
      reply({ kind: 'refused', why: error instanceof Error ? error.message : String(error) });
    },
  );
});
