/** Lists the stored versions of the files. Each shows its changes, and restores single files. */
import { structuredPatch } from 'diff';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { useStore } from '../../../viewer/app/hooks.ts';
import { EXERCISE_SCENARIO, type Files } from '../../page-data.ts';
import type { Ide } from './ide.ts';
import { MAX_VERSIONS } from './saved-work.ts';

/** The number of versions that remain if the student makes room. */
const KEPT_VERSIONS = 5;

/** Comparing two files that differ in more lines would block the page. */
const MAX_CHANGED_LINES = 3000;

const LINE_CLASSES: Readonly<Record<string, string>> = { '+': 'added', '-': 'removed' };

export function History({ ide }: { readonly ide: Ide }): VNode {
  const { files, file } = useStore(ide.store, 'files');
  const [, redraw] = useState({});
  const versions = ide.work.history();
  const skeleton = ide.data.skeletons[file];
  const shorten = (): void => {
    const count = versions.length - KEPT_VERSIONS;
    if (!ide.platform.confirm(`Delete the ${count} oldest versions? This cannot be undone.`))
      return;
    ide.work.shortenHistory(KEPT_VERSIONS);
    redraw({});
  };
  return (
    <>
      <p class="dim">
        Each test keeps a version of your files, and the last {MAX_VERSIONS} are stored. Open one to
        see what restoring it would change.{' '}
        {versions.length > KEPT_VERSIONS && (
          <button type="button" class="link" onClick={shorten}>
            Delete all but the newest {KEPT_VERSIONS}
          </button>
        )}
      </p>
      <ol class="versions">
        {versions.map(({ time, label, files: old }) => (
          <VersionRow key={`${time} ${label}`} ide={ide} label={label} time={time} old={old} />
        ))}
        {skeleton !== undefined && (
          <VersionRow
            ide={ide}
            label={`The starter code of ${file}`}
            old={{ ...files, [file]: skeleton }}
          />
        )}
      </ol>
    </>
  );
}

function VersionRow(props: { ide: Ide; label: string; time?: number; old: Files }): VNode {
  const { ide, label, time } = props;
  const [isOpen, setOpen] = useState(false);
  const { files } = ide.state;
  // A version from an earlier release lacks the skeletons that the page has gained since.
  const old = { ...ide.data.skeletons, ...props.old };
  const changed = Object.keys({ ...old, ...files }).filter(
    (path) => old[path] !== files[path] && path !== EXERCISE_SCENARIO,
  );
  const restore = (paths: readonly string[], { currentTarget }: MouseEvent): void => {
    if (ide.replaceFiles(Object.fromEntries(paths.map((path) => [path, old[path]])), 'restore'))
      ide.notify(`Restored ${paths.join(', ')}. The previous version is in the history.`);
    // Closing the element returns the focus to the button that opened it.
    (currentTarget as Element).closest('dialog')!.close();
  };
  return (
    <li>
      <details onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
        <summary>
          <b>{label}</b>{' '}
          <span class="dim small">
            {time !== undefined && `${new Date(time).toLocaleString()} · `}
            {changed.length === 0 ? 'same as now' : `differs in ${changed.join(', ')}`}
          </span>
        </summary>
        {(isOpen ? changed : []).map((path) => (
          <div key={path}>
            <p class="outcome">
              <b class="mono">{path}</b>
              <button type="button" onClick={(event) => restore([path], event)}>
                {old[path] === undefined ? 'Delete' : 'Restore'} {path}
              </button>
            </p>
            <Diff from={files[path] ?? ''} to={old[path] ?? ''} />
          </div>
        ))}
        {isOpen && changed.length > 1 && (
          <p>
            <button type="button" onClick={(event) => restore(changed, event)}>
              Restore all {changed.length} files
            </button>
          </p>
        )}
      </details>
    </li>
  );
}

function Diff({ from, to }: { readonly from: string; readonly to: string }): VNode {
  const options = { context: 2, maxEditLength: MAX_CHANGED_LINES };
  const patch = structuredPatch('', '', from, to, '', '', options);
  if (patch === undefined) return <p class="dim">More than {MAX_CHANGED_LINES} lines differ.</p>;
  return (
    <pre class="diff" tabIndex={0}>
      {patch.hunks.flatMap(({ oldStart, lines }) => [
        <div key={oldStart} class="dim">
          At line {oldStart}:
        </div>,
        ...lines
          .filter((line) => !line.startsWith('\\'))
          .map((line, i) => (
            <div key={`${oldStart} ${i}`} class={LINE_CLASSES[line[0]!]}>
              {line}
            </div>
          )),
      ])}
    </pre>
  );
}
