/** The pane with the tabs of the files, the editor and the console. */
import type { VNode } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { useStore } from '../../../viewer/app/hooks.ts';
import { Console } from './console.tsx';
import { Editor, isReadOnly } from './editor.ts';
import type { Ide } from './ide.ts';
import { moveInGroup, TEST_KEY } from './keyboard.ts';
import { isFullLab, ownFilesOf, shownRunOf, unfinishedOf, visitsOf } from './state.ts';

interface Props {
  readonly ide: Ide;
}

export function CodePane({ ide }: Props): VNode {
  const { store } = ide;
  const { unit, file, files, hasConsole } = useStore(store, 'unit', 'file', 'files', 'hasConsole');
  const parent = useRef<HTMLDivElement>(null);
  useEffect(() => {
    const editor = new Editor(ide, parent.current!);
    return () => editor.close();
  }, [ide]);
  const own = ownFilesOf(ide.data, unit, files);
  return (
    <section class="pane code" aria-label="Code">
      <div class="bar">
        <div
          class="tabs"
          role="toolbar"
          aria-label="Files"
          onKeyDown={(event) => moveInGroup(event, 'button')}
        >
          {[...new Set([...own, ...unit.lowerFiles, file])].map((path) => (
            <button
              key={path}
              type="button"
              class={own.includes(path) ? '' : 'lower'}
              aria-pressed={path === file}
              tabIndex={path === file ? 0 : -1}
              onClick={() => ide.runs.chooseFile(path)}
            >
              {path.replace(/^\/.*\//, '')}
            </button>
          ))}
          {isFullLab(unit) && (
            <button
              type="button"
              tabIndex={-1}
              aria-label="Add a file"
              title="Add a file"
              onClick={() => store.set({ dialog: { kind: 'new file' } })}
            >
              +
            </button>
          )}
        </div>
        <button type="button" class="primary" onClick={() => void ide.runs.test()}>
          Test <kbd>{TEST_KEY}</kbd>
        </button>
      </div>
      <div class="editor" ref={parent} />
      {hasConsole && <Console ide={ide} />}
      <Foot ide={ide} />
    </section>
  );
}

function Foot({ ide }: Props): VNode {
  const { store } = ide;
  const state = useStore(
    store,
    'file',
    'saveProblem',
    'path',
    'results',
    'single',
    'tab',
    'unfinished',
    'hasConsole',
  );
  const { file, saveProblem, received, hasConsole } = state;
  const lines =
    shownRunOf(state)?.report.details?.output?.total ??
    unfinishedOf(state)?.lines.at(-1)?.number ??
    0;
  const saved = (saveProblem ?? received) === undefined ? 'Saved in this browser' : 'Not saved';
  const remove = (): void => {
    if (ide.replaceFiles({ [file]: undefined }, `deletion of ${file}`))
      ide.notify(`${file} is deleted. You can restore it from the history.`);
  };
  const toggleConsole = (): void => {
    store.set({ hasConsole: !hasConsole });
    // The console opens before its button, so Tab would lead away from it.
    requestAnimationFrame(() => document.querySelector<HTMLElement>('.console .output')?.focus());
  };
  return (
    <p class="foot">
      <button type="button" class="link" aria-expanded={hasConsole} onClick={toggleConsole}>
        Console{lines > 0 && ` (${lines})`}
      </button>
      <span class="status">{isReadOnly(file) ? 'This file is read-only' : saved}</span>
      {!isReadOnly(file) && !(file in ide.data.skeletons) && (
        <button type="button" class="link" onClick={remove}>
          Delete {file}
        </button>
      )}
      <span class="keys">
        {visitsOf(state).length > 0 ? 'Click a value to ask why' : 'F12 definition · F2 rename'} ·
        F6 next pane
      </span>
    </p>
  );
}
