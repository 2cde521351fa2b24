/** Shows the progress in the open unit, and what to do next. */
import type { VNode } from 'preact';
import { useStore } from '../../../viewer/app/hooks.ts';
import type { ObstacleReport } from '../reports.ts';
import type { Ide } from './ide.ts';
import { lookOf } from './part-state.ts';
import { PlaceLink, RunCard } from './run-card.tsx';
import { ScoreCard } from './score-card.tsx';
import { failureOf, isFullLab, isOutdated, outdatedCode, unfinishedOf } from './state.ts';
import { StoppedRun } from './stopped-run.tsx';

interface Props {
  readonly ide: Ide;
}

/** The result lists this many type errors. The editor underlines all of them. */
const MAX_TYPE_ERRORS = 3;

export function Result({ ide }: Props): VNode {
  const state = useStore(
    ide.store,
    'unit',
    'results',
    'status',
    'path',
    'onReference',
    'files',
    'received',
    'unfinished',
  );
  const { unit, results, received } = state;
  if (received?.isAllowed === false) return <Permission ide={ide} />;
  const { obstacle, fixed, score, notes = [] } = results[unit.id]?.report ?? {};
  const failure = failureOf(state);
  const outdated = isOutdated(ide.data, state, unit) && outdatedCode(ide, unit);
  const unsupported = unit.parts.flatMap(({ tests }) => tests).filter((one) => one.isUnsupported);
  return (
    <>
      {isFullLab(unit) && <Parts ide={ide} />}
      <div role="status">
        {outdated && (
          <p class="note">
            This result is for {outdated}. Press <b>Test</b> again.
          </p>
        )}
        <StoppedRun ide={ide} />
        {fixed && <p class="card good slim">{fixed}</p>}
        {obstacle !== undefined && <PassedPart ide={ide} />}
        {obstacle?.kind !== 'error' && <TypeErrors ide={ide} />}
        {obstacle === undefined && <Next ide={ide} />}
        {obstacle !== undefined && <Obstacle ide={ide} obstacle={obstacle} />}
        {score && <ScoreCard lab={unit.lab!} score={score} />}
      </div>
      {failure && <RunCard ide={ide} run={failure} />}
      {notes.map((text) => (
        <p key={text} class="note">
          {text}
        </p>
      ))}
      {unsupported.length > 0 && (
        <p class="dim small">
          Not run in this page: {unsupported.length} of the lab's tests, because a browser does not
          reveal the use of memory. To run all tests, export your project and use the command.
        </p>
      )}
      {isFullLab(unit) && (
        <p class="small">
          <button
            type="button"
            class="link"
            onClick={() => void ide.runs.test({ units: ide.data.units.filter(isFullLab) })}
          >
            Test all labs
          </button>
        </p>
      )}
    </>
  );
}

/** Asks whether received code may run. Until then, the page shows it only as text. */
function Permission({ ide }: Props): VNode {
  const received = ide.state.received!;
  const { test, plan, reason, files } = received.failure;
  const allow = (): void => {
    ide.store.set({ received: { ...received, isAllowed: true } });
    void ide.runs.runOne({ test, seed: plan.seed, plan });
  };
  return (
    <div class="card odd">
      <h2>Run this code?</h2>
      <p>
        The file says that {test} fails with seed {plan.seed}: “{reason}”
      </p>
      <p>
        It contains {Object.keys(files).join(', ')}. Nothing has run yet. Code that runs here can
        use the network as this site, so run it only if you have read it or trust its sender.
      </p>
      <p class="actions">
        <button type="button" class="primary" onClick={allow}>
          Run it
        </button>
      </p>
    </div>
  );
}

function Parts({ ide }: Props): VNode {
  const { unit, results, onReference } = ide.state;
  return (
    <>
      <ul class="parts">
        {unit.parts.map((part) => {
          const { name, title } = part;
          const report = results[unit.id]?.report.parts[name];
          const { tone, text } = lookOf(part, report);
          return (
            <li key={name} class={tone}>
              <a href={`#${name}`}>
                <b>{name}</b> {title}
              </a>
              <span>{text}</span>
              <progress
                aria-label={`Passed tests of ${name}`}
                value={report?.passed ?? 0}
                max={report?.tests || 1}
              />
            </li>
          );
        })}
      </ul>
      {unit.buildsOn.length > 0 && (
        <label class="small">
          <input
            type="checkbox"
            checked={onReference.includes(unit.lab!)}
            onChange={({ currentTarget }) => ide.setOnReference(unit.lab!, currentTarget.checked)}
          />{' '}
          Use Faultlab's code for the earlier labs
        </label>
      )}
    </>
  );
}

function TypeErrors({ ide }: Props): VNode | null {
  const { typeErrors = [], code } = ide.state.results[ide.state.unit.id] ?? {};
  if (typeErrors.length === 0) return null;
  return (
    <div class="card odd">
      <h2>{typeErrors.length === 1 ? '1 type error' : `${typeErrors.length} type errors`}</h2>
      {typeErrors.slice(0, MAX_TYPE_ERRORS).map((error) => (
        <p key={`${error.path} ${error.from} ${error.message}`}>
          <PlaceLink ide={ide} place={error} files={code!.files} /> {error.message.split('\n')[0]}
        </p>
      ))}
    </div>
  );
}

/** Confirms the part before the current one, until a test of the current part passes. */
function PassedPart({ ide }: Props): VNode | null {
  const { unit, results } = ide.state;
  const { parts, currentPart = '' } = results[unit.id]!.report;
  const part = unit.parts[unit.parts.findIndex(({ name }) => name === currentPart) - 1];
  const report = part && parts[part.name];
  if (report?.state !== 'done' || parts[currentPart]!.passed > 0) return null;
  return (
    <div class="card good done">
      <h2>
        ✓ Part {part!.name} passes <span class="dim">{part!.title}</span>
      </h2>
      <p>
        All {report.tests} of its tests{report.tests < part!.tests.length && ' that run here'} pass
        with all seeds.
      </p>
    </div>
  );
}

function Obstacle({ ide, obstacle }: Props & { readonly obstacle: ObstacleReport }): VNode {
  if (obstacle.kind === 'failed')
    return (
      <p class="hidden">
        {obstacle.run.test} fails. {(obstacle.run.details?.shrunk ?? obstacle.run).result.reason}
      </p>
    );
  const { files } = ide.state.results[ide.state.unit.id]!.code!;
  const place = obstacle.place && (
    <p>
      Go to <PlaceLink ide={ide} place={obstacle.place} files={files} />
    </p>
  );
  if (obstacle.kind === 'error') {
    return (
      <div class="card bad">
        <h2>Your code cannot be tested</h2>
        <pre tabIndex={0}>{obstacle.message}</pre>
        {place}
      </div>
    );
  }
  const part = ide.data.units
    .flatMap(({ parts }) => parts)
    .find(({ name }) => name === obstacle.part);
  const { test, result } = obstacle.run;
  return (
    <div class="card next">
      <h2>
        To do: lab {obstacle.part} <span class="dim">{part?.title}</span>
      </h2>
      <p>{obstacle.text}</p>
      {place}
      {result.subject?.['unwrittenPart'] === undefined && (
        <p>
          Its run has not reached that function, and failed because {result.reason}.{' '}
          <button
            type="button"
            class="link"
            onClick={() => void ide.runs.runOne({ test, seed: result.seed })}
          >
            Explain this failure
          </button>
        </p>
      )}
      {obstacle.part !== ide.state.part && (
        <p>
          <a href={`#${obstacle.part}`}>Read the handout of {obstacle.part}</a>
        </p>
      )}
    </div>
  );
}

/** Says what happens, or what to do, if there is no obstacle to look at. */
function Next({ ide }: Props): VNode | null {
  const { unit, results, testedUnits } = ide.state;
  const status = testedUnits.includes(unit.id) ? ide.state.status : undefined;
  const { parts = {}, tests = {} } = results[unit.id]?.report ?? {};
  const isDone = unit.parts.every(({ name }) => parts[name]?.state === 'done');
  if (isDone && !isOutdated(ide.data, ide.state, unit)) return <Done ide={ide} />;
  if (status === undefined && unfinishedOf(ide.state)?.lastSeen !== undefined) return null;
  const failed = Object.entries(tests).find(([, { kind }]) => kind === 'failed');
  if (status === undefined && failed)
    return <StoredFailure ide={ide} test={failed[0]} seed={failed[1].seed!} />;
  return status === undefined ? (
    <div class="card next">
      <h2>Test your code</h2>
      <p>
        Press <b>Test</b>. Faultlab runs your code on a simulated network, looks for a failure, and
        shows how it came about.
      </p>
    </div>
  ) : (
    <div class="card next">
      <h2 class="busy">Testing your code</h2>
      <p aria-hidden>{status}</p>
    </div>
  );
}

/** Names a failed test whose run this tab does not have, because only verdicts are stored. */
function StoredFailure({ ide, test, seed }: Props & { test: string; seed: string }): VNode {
  const { data, state } = ide;
  const info = state.unit.parts.flatMap(({ tests }) => tests).find(({ name }) => name === test);
  return (
    <div class="card bad">
      <h2>
        {test} fails <span class="dim">seed {seed}</span>
      </h2>
      {info && (
        <p>
          <b>The test:</b> {info.description}.
        </p>
      )}
      {!isOutdated(data, state, state.unit) && (
        <p class="actions">
          <button type="button" onClick={() => void ide.runs.runOne({ test, seed })}>
            Explain this failure
          </button>
        </p>
      )}
    </div>
  );
}

function Done({ ide }: Props): VNode {
  const { unit } = ide.state;
  const next = ide.data.units[ide.data.units.indexOf(unit) + 1];
  const [title, text] =
    unit.lab === undefined
      ? [
          'The bank passes',
          'Faultlab tried hundreds of combinations of faults, and none led to a wrong balance.',
        ]
      : isFullLab(unit)
        ? [`Lab ${unit.id} passes in this page`, 'Every test that runs here passes with all seeds.']
        : [`Step ${unit.id} passes`, 'Its test passes with all seeds.'];
  return (
    <div class="card good done">
      <h2>✓ {title}</h2>
      <p>{text}</p>
      {next && (
        <p>
          <a href={`#${next.parts[0]!.name}`}>
            Continue with lab {next.id}: {isFullLab(next) ? next.title : next.parts[0]!.title}
          </a>
        </p>
      )}
    </div>
  );
}
