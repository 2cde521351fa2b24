/**
 * Writes the site: static files that work from a disk and from any host, and ask nobody else for
 * anything. `npm run site [FOLDER]`; default: `.faultlab/site`.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { Registry } from '../harness/define/registry.ts';
import { specOfPlan } from '../harness/live/spec-of-plan.ts';
import { Target } from '../harness/run/node-target.ts';
import { checkerPage, htmlPage } from '../report/page/node-html-page.ts';
import { runPage } from '../report/page/run-page.ts';
import { packs } from '../scenarios/catalogue.ts';
import { CHECK, PLAY } from './layout.ts';
import { pages } from './node-pages.ts';

/** What the playground shows to those who come without an address. */
const FIRST = { scenario: 'raft/quiet', seed: '1' };

async function playground(): Promise<string> {
  const registry = new Registry(packs);
  const target = await Target.open(registry, { scenario: FIRST.scenario, overrides: {} }, {});
  const report = await target.run({ from: FIRST, isTraced: true, isPictured: true });
  const again = report.plan && specOfPlan(registry, report.plan);
  const data = runPage(report, registry.viewsOf(FIRST.scenario));
  return htmlPage('Faultlab: playground', data, { again });
}

async function main(out: string): Promise<void> {
  const files = new Map([
    ...pages(),
    [PLAY, await playground()],
    [CHECK, checkerPage('Faultlab: check a history')],
  ]);
  for (const [name, text] of files) {
    const file = path.join(out, name);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, text);
  }
  process.stdout.write(`${path.join(out, 'index.html')}\n`);
}

await main(process.argv[2] ?? path.join('.faultlab', 'site'));
