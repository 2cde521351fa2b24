/** The pane with the result, the list of tests and the cluster view. */
import type { VNode } from 'preact';
import { useStore } from '../../../viewer/app/hooks.ts';
import { ClusterFrame } from './cluster-frame.tsx';
import type { Ide } from './ide.ts';
import { Result } from './result.tsx';
import { Splitter } from './splitter.tsx';
import { isFullLab } from './state.ts';
import { SingleRunView, TestList } from './test-list.tsx';

interface Props {
  readonly ide: Ide;
}

export function ResultPane({ ide }: Props): VNode {
  const { cluster, status, tab, single } = useStore(
    ide.store,
    'cluster',
    'status',
    'tab',
    'single',
  );
  const running = single && !single.outcome ? `Running ${single.inputs.test}` : status;
  const View = { result: Result, tests: TestList, run: single ? SingleRunView : TestList }[tab];
  return (
    <section class="pane result" aria-label="Result">
      <Splitter
        ide={ide}
        name={cluster ? 'cluster' : 'result'}
        label="Width of the result"
        edge="left"
      />
      <Tabs ide={ide} />
      {cluster === undefined ? (
        <div class="report" key={tab} tabIndex={0}>
          <View ide={ide} />
        </div>
      ) : (
        <ClusterFrame ide={ide} request={cluster} />
      )}
      <p class="foot">
        <span class={running === undefined ? '' : 'busy'}>{running ?? 'No test is running'}</span>
        {running !== undefined && (
          <button type="button" class="link" onClick={() => ide.runs.stop()}>
            Stop
          </button>
        )}
      </p>
    </section>
  );
}

function Tabs({ ide }: Props): VNode {
  const { store, runs } = ide;
  const { cluster, tab, unit } = useStore(store, 'cluster', 'tab', 'unit');
  const showResult = (): void => store.set({ cluster: undefined, tab: 'result' });
  const showTests = (): void =>
    store.set({ cluster: undefined, tab: cluster && tab === 'run' ? tab : 'tests' });
  return (
    <div class="bar">
      <div class="tabs">
        <button type="button" aria-pressed={!cluster && tab === 'result'} onClick={showResult}>
          Report
        </button>
        <button type="button" aria-pressed={!cluster && tab !== 'result'} onClick={showTests}>
          Tests
        </button>
        {cluster?.run && (
          <button type="button" aria-pressed>
            {cluster.run.report.test}, seed {cluster.run.report.result.seed}
          </button>
        )}
        {unit.lab !== 0 && (
          <button
            type="button"
            aria-pressed={cluster !== undefined && cluster.run === undefined}
            onClick={() => runs.mayRun() && store.set({ cluster: {} })}
          >
            Free play
          </button>
        )}
      </div>
      {isFullLab(unit) && cluster === undefined && (
        <button
          type="button"
          title="Run all tests of this lab, also those after a failure"
          onClick={() => void runs.test({ isScored: true })}
        >
          Score
        </button>
      )}
    </div>
  );
}
