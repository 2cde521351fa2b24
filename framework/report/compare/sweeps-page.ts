import type { FailureDetails } from '../../definitions/judge/result.ts';
import {
  type EndedSweep,
  worstVerdict,
  type FailureGroup,
  type SweepSummary,
  groupKey,
} from '../../harness/sweep/summary.ts';
import { otherTestsTexts } from '../text/other-tests.ts';
import { failedShare } from '../text/sweep.ts';
import { counted } from '../text/words.ts';
import { passNotes, seconds, shortMs, spelled, titleOf } from '../text/run.ts';
import { html, htmlDocument, type Markup } from '../page/document.ts';
import { verdictMark } from '../page/verdict-mark.ts';
import { histogram } from '../page/histogram.ts';
import { failureTitle } from '../failed-check.ts';
import { sum } from '../../common/sum.ts';
import { measuredSweepText } from '../text/measurements.ts';
import { comparisonsOf, partialSeedsText } from './comparison.ts';
import { comparisonSection } from './page.ts';
import { sweepCaveats, sweepSurvivalTexts } from '../text/survival.ts';

/** One of the slowest runs of a sweep. */
export interface SlowRun {
  readonly seed: string;
  readonly wallMs: number;
  readonly events: number;
}

/** The data that the report shows for one sweep. */
export interface SweepOnPage extends EndedSweep {
  /** The slowest runs, in descending order of wall-clock time. */
  readonly slowest: readonly SlowRun[];
}

/**
 * Renders one HTML report for all sweeps, with their verdicts, failures, activity and slowest runs.
 */
export function sweepsPage(all: readonly SweepOnPage[]): string {
  const comparisons = comparisonsOf(all);
  const compared = html`${comparisons.map(comparisonSection)}`;
  const sweeps = all.filter(({ header }) => header.row === undefined);
  if (comparisons.length > 0 && sweeps.length === 0)
    return htmlDocument(`Faultlab: ${comparisons[0]!.title}`, compared);
  const seeds = sum(sweeps, ({ summary }) => summary.seeds);
  const verdict = worstVerdict(sweeps.map(({ summary }) => summary.verdict));
  const versions = [...new Set(sweeps.map(({ header }) => header.faultlab))].join(', ');
  const scenarios = counted(sweeps.length, 'scenario');
  const title = `${spelled(verdict)}: ${counted(seeds, 'seed')} of ${scenarios}`;
  const failed = failedShare(sweeps.map(({ summary }) => summary));
  const body = html`<h1>${verdictMark(verdict)} &middot; ${failed}</h1>
    <p class="dim">Faultlab ${versions}. Times are virtual unless labelled "wall".</p>
    ${overview(sweeps)} ${sweeps.map((sweep, i) => section(sweep, i))}`;
  return htmlDocument(`Faultlab: ${title}`, html`${compared}${body}`);
}

function overview(sweeps: readonly SweepOnPage[]): Markup {
  return html`<div class="scroll">
    <table>
      <tr>
        <th>scenario</th>
        <th>verdict</th>
        <th class="n">seeds</th>
        <th class="n">failures</th>
        <th class="n">probes hit</th>
        <th class="n">simulated</th>
        <th class="n">wall</th>
        <th>digest</th>
      </tr>
      ${sweeps.map(({ summary }, i) => {
        const { verdict, seeds, failures, probes, simMs, wallMs, digest } = summary;
        const hit = probes.filter(({ status }) => status === 'hit').length;
        return html`<tr>
          <td><a href="#s${i}">${titleOf(summary)}</a></td>
          <td>${verdictMark(verdict)}</td>
          <td class="n">${seeds}</td>
          <td class="n">${failures}</td>
          <td class="n">${hit} of ${probes.length}</td>
          <td class="n">${seconds(simMs)}</td>
          <td class="n">${seconds(wallMs)}</td>
          <td><code>${digest}</code></td>
        </tr> `;
      })}
    </table>
  </div>`;
}

function section(sweep: SweepOnPage, i: number): Markup {
  const { header, summary, slowest } = sweep;
  const options =
    header.options.length === 0 ? undefined : html` <code>${header.options.join(' ')}</code>`;
  return html`<section id="s${i}">
    <h2>${verdictMark(summary.verdict)} ${titleOf(summary)}</h2>
    <p class="dim">${partialSeedsText(sweep) ?? `seeds ${header.seeds}`}${options}</p>
    ${otherTestsTexts(summary.otherTests, summary.failures > 0).map((text) => html`<p>${text}</p>`)}
    ${remarks(sweep)} ${summary.groups.map((group) => failure(group, sweep))}
    ${
      summary.measured &&
      html`<h3>Service: median (range) of the runs that passed</h3>
        <p>${measuredSweepText(summary.measured)}</p>`
    }
    ${sweepSurvivalTexts(summary).map((text) => html`<p>${text}</p>`)} ${probeTable(summary)}
    ${activity(sweep)} ${latencyTable(summary)} ${slowTable(slowest)}
  </section> `;
}

function remarks({ header, summary }: SweepOnPage): Markup[] {
  const { tooLow, idleFaults, drift, isInterrupted, isBailed = false } = summary;
  const notes = [
    ...(header.notes ?? []),
    ...sweepCaveats(summary),
    ...(summary.failures === 0 ? passNotes(summary) : []),
    ...(idleFaults === undefined
      ? []
      : [`Faults that had no effect in any seed: ${idleFaults.join(', ')}.`]),
    ...tooLow.map((text) => `The result is vacuous: ${text}.`),
    ...(drift === undefined ? [] : [`Not deterministic: ${drift}.`]),
    ...(isInterrupted ? ['Interrupted: these results are incomplete.'] : []),
    ...(isBailed ? ['Stopped early because of --bail.'] : []),
  ];
  return notes.map((text) => html`<p class="odd">${text}</p>`);
}

function failure(group: FailureGroup, { summary, folders }: SweepOnPage): Markup {
  const { count, smallest, tests } = group;
  const failed = tests?.join(', ') ?? `${count} of ${counted(summary.seeds, 'seed')}`;
  const { seed, verdict, reason = '', event, events, repro } = smallest;
  const folder = folders.get(groupKey(group));
  const at = event === undefined ? `${events} events` : `event ${event} of ${events}`;
  const ofFolder = ['replay', 'view'].map((verb) => `npx faultlab ${verb} ${folder}`);
  const commands = [repro, ...(folder === undefined ? [] : ofFolder)];
  return html`<div class="card bad-edge">
    <h3>
      ${verdictMark(verdict)} ${reason}
      <span class="dim">seed ${seed}, ${at}; ${failed} failed in this way</span>
    </h3>
    <p>${failureTitle(smallest)}</p>
    ${storyTable(smallest)}
    <pre>${commands.filter((line) => line !== '').join('\n')}</pre>
  </div> `;
}

function storyTable({ story = [] }: FailureDetails): Markup | undefined {
  if (story.length === 0) return undefined;
  return html`<div class="scroll">
    <table>
      ${story.map(({ timeUs, who, text, isCulprit = false }) => {
        const mark = isCulprit ? html` class="row-culprit"` : undefined;
        return html`<tr${mark}><td class="n">${seconds(timeUs / 1000)}</td><td>${who}</td>
<td>${text}${isCulprit ? ' (here)' : ''}</td></tr>
`;
      })}
    </table>
  </div>`;
}

function probeTable({ probes, seeds }: SweepSummary): Markup | undefined {
  if (probes.length === 0) return undefined;
  return html`<h3>Coverage probes</h3>
    <div class="scroll">
      <table>
        <tr>
          <th>probe</th>
          <th>status</th>
          <th class="n">in seeds</th>
          <th class="n">expected within</th>
        </tr>
        ${probes.map(({ name, status, seeds: hit, within }) => {
          const kind = status === 'never' ? 'odd' : status === 'hit' ? 'good' : 'dim';
          return html`<tr>
            <td>${name}</td>
            <td class="${kind}">${status}</td>
            <td class="n">${hit} of ${seeds}</td>
            <td class="n">${within}</td>
          </tr> `;
        })}
      </table>
    </div>`;
}

function activity({ summary, distributions }: SweepOnPage): Markup | undefined {
  if (summary.seeds === 0) return undefined;
  return html`<h3>Activity per seed</h3>
    <div class="charts">${[...distributions].map(([name, seen]) => histogram(name, seen))}</div>`;
}

function latencyTable({ latency }: SweepSummary): Markup | undefined {
  const rows = Object.entries(latency);
  if (rows.length === 0) return undefined;
  const figures = ['p50', 'p90', 'p99', 'max'] as const;
  return html`<h3>Call times, in ms: medians over the seeds</h3>
    <div class="scroll">
      <table>
        <tr>
          <th>operation</th>
          <th class="n">per run</th>
          ${figures.map((figure) => html`<th class="n">${figure}</th>`)}
        </tr>
        ${rows.map(
          ([name, row]) =>
            html`<tr>
              <td>${name}</td>
              <td class="n">${row.count}</td>
              ${figures.map((figure) => html`<td class="n">${shortMs(row[figure])}</td>`)}
            </tr> `,
        )}
      </table>
    </div>`;
}

function slowTable(slowest: readonly SlowRun[]): Markup | undefined {
  if (slowest.length === 0) return undefined;
  return html`<h3>Slowest runs</h3>
    <div class="scroll">
      <table>
        <tr>
          <th>seed</th>
          <th class="n">wall</th>
          <th class="n">events</th>
        </tr>
        ${slowest.map(
          ({ seed, wallMs, events }) =>
            html`<tr>
              <td>${seed}</td>
              <td class="n">${seconds(wallMs)}</td>
              <td class="n">${events}</td>
            </tr> `,
        )}
      </table>
    </div>`;
}
