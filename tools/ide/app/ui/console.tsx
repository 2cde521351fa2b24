/** Shows the lines that the nodes of the shown run have printed, below the editor. */
import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { timeText } from '../../../../framework/explain/timeline/fact.ts';
import { useStore } from '../../../viewer/app/hooks.ts';
import { MAX_LIVE_LINES, type OutputLine, type UnfinishedOutput } from '../reports.ts';
import type { Ide } from './ide.ts';
import { MomentRow } from './run-card.tsx';
import { Splitter } from './splitter.tsx';
import { shownRunOf, unfinishedOf, type IdeState, type ShownRun } from './state.ts';

/** The console shows the last lines that match its filter, and at most this many. */
const MAX_ROWS = 500;

/** Returns the run to repeat for its output if the last test has left no failure to show. */
function runForOutput(state: IdeState): { test: string; seed: string } | undefined {
  const { results, unit, part, status, single } = state;
  const { code, report } = results[unit.id] ?? {};
  if (code === undefined || (status ?? single ?? unfinishedOf(state)) !== undefined)
    return undefined;
  const { obstacle } = report!;
  if (obstacle?.kind === 'unwritten')
    return { test: obstacle.run.test, seed: obstacle.run.result.seed };
  const { tests } = unit.parts.find(({ name }) => name === part)!;
  return obstacle ? undefined : { test: tests[0]!.name, seed: '1' };
}

export function Console({ ide }: { readonly ide: Ide }): VNode {
  const state = useStore(
    ide.store,
    'results',
    'single',
    'tab',
    'unit',
    'status',
    'path',
    'unfinished',
  );
  const [filter, setFilter] = useState('');
  const [run, wanted] = [shownRunOf(state), runForOutput(state)];
  const unfinished = run?.report.details?.output === undefined ? unfinishedOf(state) : undefined;
  const { details, result } = run?.report ?? {};
  const which = details?.shrunk ? 'in the shrunk run' : `with seed ${result?.seed}`;
  useEffect(() => void (wanted && ide.runs.runOne(wanted, false)), [wanted?.test, wanted?.seed]);
  return (
    <section class="console" aria-label="Console">
      <Splitter ide={ide} name="console" label="Height of the console" edge="top" />
      <div class="bar">
        <span class="dim">
          {unfinished
            ? `Output of ${unfinished.scenario} with seed ${unfinished.seed}`
            : run && `Output of ${run.report.test} ${which}`}
        </span>
        <input
          type="search"
          aria-label="Filter the console by node or text"
          placeholder="Filter by node or text"
          value={filter}
          onInput={({ currentTarget }) => setFilter(currentTarget.value)}
        />
      </div>
      <div class="output" tabIndex={0}>
        {unfinished ? (
          <OutputSoFar output={unfinished} filter={filter} />
        ) : run?.report.details ? (
          <Output ide={ide} run={run} filter={filter} />
        ) : (
          <p class="dim">
            {(run ?? state.status ?? wanted) !== undefined ||
            (state.single && !state.single.outcome)
              ? 'Running your code.'
              : 'Test your code to see what it prints with console.log or env.log.'}
          </p>
        )}
      </div>
    </section>
  );
}

function matcherOf(filter: string): (line: Omit<OutputLine, 'event' | 'output'>) => boolean {
  const words = filter.toLowerCase().split(/\s+/);
  return ({ node, text, timeUs }) =>
    words.every((word) => `${timeText(timeUs)} ${node} ${text}`.toLowerCase().includes(word));
}

function OutputSoFar({
  output: { lines },
  filter,
}: {
  output: UnfinishedOutput;
  filter: string;
}): VNode {
  if (lines.length === 0)
    return <p class="dim">This run has not finished, and has printed nothing.</p>;
  const [first, last] = [lines[0]!.number, lines.at(-1)!.number];
  return (
    <>
      <p class="dim">
        This run has not finished. It has printed{' '}
        {first === last ? `line ${last}` : `lines ${first} to ${last}`}
        {last >= MAX_LIVE_LINES && ', and perhaps more'}.
      </p>
      <ol class="timeline">
        {lines.filter(matcherOf(filter)).map(({ number, timeUs, node, text }) => (
          <li key={number}>
            <div>
              <time>{timeText(timeUs)}</time>
              <span>
                <b>{node}</b> {text}
              </span>
            </div>
          </li>
        ))}
      </ol>
    </>
  );
}

function Output({ ide, run, filter }: { ide: Ide; run: ShownRun; filter: string }): VNode {
  const { output } = run.report.details!;
  if (output === undefined)
    return <p class="dim">This run could not be repeated to record its output.</p>;
  if (output.total === 0)
    return <p class="dim">This run printed nothing. Call console.log or env.log in your code.</p>;
  const matching = output.lines.filter(matcherOf(filter));
  const rows = matching.slice(-MAX_ROWS);
  const searched =
    output.lines.length < output.total ? `last ${output.lines.length}` : output.total;
  return (
    <>
      {rows.length < output.total && (
        <p class="dim">
          {filter === ''
            ? `The last ${rows.length} of ${output.total} lines. The filter finds earlier ones.`
            : `${matching.length} of the ${searched} lines match.`}
          {filter !== '' && rows.length < matching.length && ` These are the last ${MAX_ROWS}.`}
        </p>
      )}
      <ol class="timeline">
        {rows.map(({ event, output: i, timeUs, node, text }) => (
          <MomentRow
            key={`${event} ${i}`}
            ide={ide}
            moment={{ event, node, output: i }}
            timeUs={timeUs}
          >
            <b>{node || 'test'}</b> {text}
          </MomentRow>
        ))}
      </ol>
    </>
  );
}
