import type { RunResult } from '../../definitions/judge/result.ts';
import { failureTitle } from '../failed-check.ts';
import { seconds, spelled } from '../text/run.ts';
import { otherTestsTexts } from '../text/other-tests.ts';
import type { SweepSummary } from '../../harness/sweep/summary.ts';
import { caseCounts, type TestCase } from './test-case.ts';
import { counted } from '../text/words.ts';
import { visible } from '../fold.ts';

/**
 * Returns GitHub Actions annotations for a sweep: one per kind of failure, one for nondeterminism,
 * and one if the sweep is vacuous.
 */
export function annotations(summary: SweepSummary): string[] {
  const { scenario, groups, tooLow, seeds, drift } = summary;
  const failures = groups.map(({ smallest, count, tests }) => {
    const { reason = '', repro } = smallest;
    const often = tests?.join(', ') ?? `${count} of ${counted(seeds, 'seed')}`;
    return command('error', title(smallest), [reason, often, repro].join('\n'));
  });
  if (drift !== undefined) {
    failures.push(command('error', `${scenario}: not deterministic`, drift));
  }
  if (tooLow.length === 0) return failures;
  return [...failures, command('warning', `${scenario} is vacuous`, tooLow.join('\n'))];
}

/** Returns one annotation per failed test. */
export function caseAnnotations(cases: readonly TestCase[]): string[] {
  return cases.flatMap(({ suite, name, failure }) =>
    failure === undefined ? [] : command('error', `${suite} ${name}`, failure.text),
  );
}

/** GitHub shows only this many annotations per level and job step, and drops the rest. */
const MAX_ANNOTATIONS = 10;

/**
 * Keeps the number of annotations within GitHub's limit. If there are too many, the last annotation
 * says how many were omitted.
 */
export function limitAnnotations(lines: readonly string[]): string[] {
  return [...Map.groupBy(lines, (line) => /^::(\w+)/.exec(line)![1]!)].flatMap(([level, own]) => {
    if (own.length <= MAX_ANNOTATIONS) return own;
    const shown = own.slice(0, MAX_ANNOTATIONS - 1);
    const more = `${own.length - shown.length} more`;
    return [...shown, command(level, more, 'See the job summary or the log for the rest.')];
  });
}

function title(result: RunResult): string {
  return `${result.scenario} seed ${result.seed}: ${failureTitle(result)}`;
}

/** Formats a workflow command, escaping the characters that delimit its parts. */
function command(level: string, title: string, message: string): string {
  const data = (text: string): string =>
    visible(text).replaceAll('%', '%25').replaceAll('\r', '%0D').replaceAll('\n', '%0A');
  const property = (text: string): string =>
    data(text).replaceAll(':', '%3A').replaceAll(',', '%2C');
  return `::${level} title=${property(title)}::${data(message)}`;
}

/** Formats sweeps as a Markdown job summary. */
export function markdown(sweeps: readonly SweepSummary[]): string {
  const rows = sweeps.map((summary) => {
    const { scenario, verdict, seeds, failures, simMs, wallMs, digest } = summary;
    const cells = [cell(scenario), spelled(verdict), seeds, failures, seconds(simMs)];
    return `| ${[...cells, seconds(wallMs), `\`${digest}\``].join(' | ')} |`;
  });
  const failures = sweeps.flatMap(({ groups }) =>
    groups.map(({ smallest, count }) => {
      const { reason = '', repro } = smallest;
      return `\n**${cell(title(smallest))}** (${count})\n\n${fenced(`${reason}\n\n${repro}`)}`;
    }),
  );
  return [
    '### Faultlab',
    '',
    '| scenario | verdict | seeds | failures | simulated | wall | digest |',
    '|---|---|--:|--:|--:|--:|---|',
    ...rows,
    ...sweeps.flatMap(({ scenario, otherTests, failures }) =>
      otherTestsTexts(otherTests, failures > 0).map((text) => `\n${cell(`${scenario}, ${text}`)}`),
    ),
    ...failures,
    '',
  ].join('\n');
}

/** Formats tests as a Markdown job summary, which lists those that have not passed. */
export function casesMarkdown(cases: readonly TestCase[], notes: readonly string[]): string {
  const details = cases.flatMap(({ suite, name, failure, skipped }) => {
    const title = `**${cell(`${suite} ${name}`)}**`;
    if (failure !== undefined) return [title, fenced(failure.text)];
    return skipped === undefined ? [] : [`${title} was skipped: ${cell(skipped)}`];
  });
  return ['### Faultlab', caseCounts(cases), ...notes.map(cell), ...details, ''].join('\n\n');
}

/** Escapes text for a Markdown table cell. */
function cell(text: string): string {
  return text.replace(/[\\|`*_~&$#<>[\]]/g, (mark) => `\\${mark}`).replaceAll(/[\r\n]/g, ' ');
}

/** Wraps text in a code fence that is longer than any run of backticks in it. */
function fenced(text: string): string {
  const longest = Math.max(2, ...[...text.matchAll(/`+/g)].map(([ticks]) => ticks.length));
  const fence = '`'.repeat(longest + 1);
  return `${fence}\n${text}\n${fence}`;
}
