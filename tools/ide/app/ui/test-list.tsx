/** Lists the tests of the open part, and shows the single run that the student has asked for. */
import type { VNode } from 'preact';
import type { TestState } from '../../../grade/course-progress.ts';
import { useStore } from '../../../viewer/app/hooks.ts';
import type { TestInfo } from '../../page-data.ts';
import type { Ide } from './ide.ts';
import type { PartLook } from './part-state.ts';
import { RunCard } from './run-card.tsx';
import { isOutdated, outdatedCode, shownRunOf } from './state.ts';
import { StoppedRun } from './stopped-run.tsx';

interface Props {
  readonly ide: Ide;
}

function lookOf({ isUnsupported }: TestInfo, state: TestState | undefined): PartLook {
  if (isUnsupported === true)
    return { tone: 'none', mark: '–', text: 'measures memory, so only the command runs it' };
  switch (state?.kind) {
    case 'passed':
      return { tone: 'good', mark: '✓', text: 'passes' };
    case 'sampled':
      return { tone: 'odd', mark: '✓', text: 'passes a first seed' };
    case 'failed':
      return { tone: 'bad', mark: '✕', text: `fails with seed ${state.seed}` };
    case 'undecided':
      return { tone: 'odd', mark: '?', text: 'has no verdict' };
    case 'unwritten':
      return { tone: 'none', mark: '○', text: 'needs code that is not written yet' };
    case 'untested':
    case undefined:
      return { tone: 'none', mark: '○', text: 'not run' };
  }
}

export function TestList({ ide }: Props): VNode {
  const state = useStore(ide.store, 'unit', 'part', 'results', 'files', 'onReference');
  const { unit, results } = state;
  const { name, title, tests } = unit.parts.find((part) => part.name === state.part)!;
  const states = results[unit.id]?.report.tests ?? {};
  return (
    <>
      <h2>
        Tests of {unit.lab !== undefined && `${name}: `}
        {unit.lab === undefined ? 'the first exercise' : title}
      </h2>
      {isOutdated(ide.data, state, unit) && (
        <p class="note">These results are for {outdatedCode(ide, unit)}.</p>
      )}
      <ul class="tests">
        {tests.map((test) => {
          const { tone, mark, text } = lookOf(test, states[test.name]);
          const seed = states[test.name]?.seed ?? '1';
          return (
            <li key={test.name} class={tone}>
              <span aria-hidden>{mark}</span>
              <div>
                <b class="mono">{test.name}</b>
                <p>{test.description}</p>
                <div class="outcome">
                  <span>{text}</span>
                  {!test.isUnsupported && (
                    <RunForm key={seed} ide={ide} test={test.name} seed={seed} />
                  )}
                </div>
              </div>
            </li>
          );
        })}
      </ul>
    </>
  );
}

function RunForm({ ide, test, seed }: Props & { test: string; seed: string }): VNode {
  const run = (event: SubmitEvent): void => {
    event.preventDefault();
    const { value } = (event.currentTarget as Element).querySelector('input')!;
    void ide.runs.runOne({ test, seed: value });
  };
  return (
    <form class="run-form" onSubmit={run}>
      <label>
        seed{' '}
        <input
          aria-label={`seed of ${test}`}
          defaultValue={seed}
          required
          pattern="\S+"
          maxLength={40}
        />
      </label>
      <button type="submit" aria-label={`Run ${test}`}>
        Run
      </button>
    </form>
  );
}

export function SingleRunView({ ide }: Props): VNode {
  const state = useStore(ide.store, 'single', 'path', 'files');
  const { inputs, outcome } = state.single!;
  const run = shownRunOf(state);
  const { failure } = state.received ?? {};
  const isChanged =
    inputs.plan !== undefined && run && run.report.result.digest !== failure?.digest;
  const isKnown = state.unit.parts.some(({ tests }) => tests.some((t) => t.name === inputs.test));
  return (
    <>
      <div class="outcome single">
        <button type="button" class="link" onClick={() => ide.store.set({ tab: 'tests' })}>
          ← All tests
        </button>
        {isKnown && <RunForm key={inputs.seed} ide={ide} test={inputs.test} seed={inputs.seed} />}
      </div>
      <div role="status">
        {inputs.files !== state.files && (
          <p class="note">You have edited your code since this run.</p>
        )}
        {isChanged && (
          <p class="note">
            This run differs from the sender's, who used Faultlab {failure!.plan.faultlab}.
          </p>
        )}
        {outcome === undefined && <p class="card busy">Running {inputs.test}</p>}
        {typeof outcome === 'string' && (
          <div class="card bad">
            <h2>{inputs.test} has no result</h2>
            <pre tabIndex={0}>{outcome}</pre>
          </div>
        )}
        <StoppedRun ide={ide} />
        {run && <p class="hidden">{run.report.result.reason ?? 'The run passes.'}</p>}
      </div>
      {run && <RunCard ide={ide} run={run} />}
    </>
  );
}
