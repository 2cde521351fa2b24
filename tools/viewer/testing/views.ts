import { packs } from '../../../scenarios/catalogue.ts';
import { Registry } from '../../../framework/pack/registry.ts';
import { specOfPlan } from '../../../framework/loader/live/spec-of-plan.ts';
import { htmlPage, type PageExtras } from '../../../framework/report/page/node-html-page.ts';
import { runPage } from '../../../framework/report/page/run-page.ts';
import { Fixture } from '../../../framework/loader/load/node-fixture.ts';
import type { JobReport } from '../../../framework/harness/job/job.ts';

const registry = new Registry(packs);

/** Runs a built-in scenario in this thread, and returns the HTML page that shows the run. */
export async function pageOf(scenario: string, seed: string, bug?: string): Promise<string> {
  return htmlOf(await runOf(scenario, seed, bug));
}

export async function runOf(scenario: string, seed: string, bug?: string): Promise<JobReport> {
  const fixture = await Fixture.open(registry, { scenario, overrides: {}, bug }, {});
  return await fixture.run({ from: { seed }, isTraced: true, recordsViews: true });
}

export function htmlOf(report: JobReport, extras?: PageExtras): string {
  const { scenario, seed } = report.result;
  const data = runPage(report, registry.viewsOf(scenario));
  return htmlPage(`${scenario} seed ${seed}`, data, extras);
}

/**
 * Returns the HTML page that `faultlab view` writes for a built-in scenario, with the simulator.
 */
export async function livePageOf(scenario: string, seed: string): Promise<string> {
  const report = await runOf(scenario, seed);
  return htmlOf(report, { again: specOfPlan(registry, report.plan!) });
}
