/** The layout of the page: the header, the banners and the three panes. */
import type { VNode } from 'preact';
import { useStore } from '../../../viewer/app/hooks.ts';
import { CodePane } from './code-pane.tsx';
import { Dialogs } from './dialogs.tsx';
import { HandoutPane } from './handout-pane.tsx';
import { Header } from './header.tsx';
import type { Ide } from './ide.ts';
import { focusPane } from './keyboard.ts';
import { ResultPane } from './result-pane.tsx';
import type { Pane } from './state.ts';
import { exportProject } from './transfer.ts';

const PANES = { handout: 'Handout', code: 'Code', result: 'Result' } as const;

interface Props {
  readonly ide: Ide;
  readonly onOpenFailure: (file: File) => void;
  /** Closes a received failure. */
  readonly onClose: () => void;
}

export function Page({ ide, onOpenFailure, onClose }: Props): VNode {
  const { store } = ide;
  const { pane, cluster, layout, unit } = useStore(store, 'pane', 'cluster', 'layout', 'unit');
  const sizes = Object.entries(layout).map(([name, percent]) => [`--${name}`, percent] as const);
  return (
    <>
      <nav class="skip" aria-label="Panes">
        {(['code', 'result', 'handout'] as const).map((name) => (
          <button key={name} type="button" onClick={() => focusPane(ide, name)}>
            Go to the {name}. <span class="dim">F6 goes to the next pane.</span>
          </button>
        ))}
      </nav>
      <Header ide={ide} onOpenFailure={onOpenFailure} />
      <main
        data-pane={pane}
        data-lab={unit.lab}
        class={cluster === undefined ? '' : 'playing'}
        style={Object.fromEntries(sizes)}
      >
        <Banners ide={ide} onClose={onClose} />
        <div class="tabs pane-tabs">
          {Object.entries(PANES).map(([name, title]) => (
            <button
              key={name}
              type="button"
              aria-pressed={name === pane}
              onClick={() => store.set({ pane: name as Pane })}
            >
              {title}
            </button>
          ))}
          <button type="button" class="primary" onClick={() => void ide.runs.test()}>
            Test
          </button>
        </div>
        <HandoutPane ide={ide} />
        <CodePane ide={ide} />
        <ResultPane ide={ide} />
      </main>
      <Dialogs ide={ide} />
    </>
  );
}

function Banners({ ide, onClose }: Omit<Props, 'onOpenFailure'>): VNode {
  const { store } = ide;
  const { notice, saveProblem, received } = useStore(store, 'notice', 'saveProblem', 'received');
  return (
    <div class="banners" role="alert">
      {received && (
        <p class="odd">
          <span>
            This is the code from {received.name}. Edits here are not saved, and your own work is
            unchanged.
          </span>
          <button type="button" onClick={onClose}>
            Back to my work
          </button>
        </p>
      )}
      {saveProblem && (
        <p class="bad">
          <span>{saveProblem}</span>
          <button type="button" onClick={() => void exportProject(ide)}>
            Export your work
          </button>
          <button type="button" onClick={() => store.set({ dialog: { kind: 'history' } })}>
            Make room
          </button>
        </p>
      )}
      {notice && (
        <p>
          <span>{notice}</span>
          <button type="button" onClick={() => ide.notify(undefined)}>
            Dismiss
          </button>
        </p>
      )}
    </div>
  );
}
