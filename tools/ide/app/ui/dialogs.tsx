/** The page's dialogs. The state says which of them is open. */
import type { VNode } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { SOURCE_PATH } from '../../../../framework/definitions/files/source-path.ts';
import { useStore } from '../../../viewer/app/hooks.ts';
import { isSource } from '../paths.ts';
import { isReadOnly } from './editor.ts';
import { History } from './history.tsx';
import type { Ide } from './ide.ts';
import { TEST_KEY } from './keyboard.ts';

const TITLES = {
  history: 'History',
  about: 'About this page',
  'new file': 'Add a file',
  rename: 'Rename',
};

export function Dialogs({ ide }: { readonly ide: Ide }): VNode | null {
  const { dialog: open } = useStore(ide.store, 'dialog');
  const dialog = useRef<HTMLDialogElement>(null);
  useEffect(() => {
    dialog.current?.showModal();
    dialog.current?.querySelector('input')?.select();
    dialog.current?.querySelector('input')?.focus();
  }, [open]);
  if (open === undefined) return null;
  const title = TITLES[open.kind];
  return (
    <dialog
      ref={dialog}
      class={open.kind}
      aria-label={title}
      onClose={() => ide.store.set({ dialog: undefined })}
    >
      <form method="dialog">
        <h2>{title}</h2>
        <button type="submit">Close</button>
      </form>
      {open.kind === 'history' && <History ide={ide} />}
      {open.kind === 'about' && <About />}
      {open.kind === 'new file' && (
        <NameForm
          label="Name of the file"
          name=""
          action="Add"
          apply={async (name) => addFile(ide, name)}
        />
      )}
      {open.kind === 'rename' && (
        <NameForm
          label="New name"
          name={open.name}
          action="Rename"
          apply={(name) => rename(ide, open.at, name)}
        />
      )}
    </dialog>
  );
}

interface NameProps extends Readonly<Record<'label' | 'name' | 'action', string>> {
  /** Returns a sentence if it rejects the name. */
  readonly apply: (name: string) => Promise<string | undefined>;
}

function NameForm({ label, name, action, apply }: NameProps): VNode {
  const [problem, setProblem] = useState<string>();
  const submit = async (event: SubmitEvent): Promise<void> => {
    event.preventDefault();
    const form = event.currentTarget as Element;
    const found = await apply(form.querySelector('input')!.value.trim());
    if (found === undefined) form.closest('dialog')!.close();
    else setProblem(found);
  };
  return (
    <>
      <form class="name" onSubmit={(event) => void submit(event)}>
        <label>
          {label} <input defaultValue={name} required spellcheck={false} autocapitalize="off" />
        </label>
        <button type="submit" class="primary">
          {action}
        </button>
      </form>
      <p class="note" role="alert">
        {problem}
      </p>
    </>
  );
}

function addFile(ide: Ide, name: string): string | undefined {
  const path = /\.[^/]*$/.test(name) ? name : `${name}.ts`;
  if (!SOURCE_PATH.test(path))
    return 'Use a name such as log.ts or lib/log.ts, with letters, digits, dots and hyphens.';
  if (!isSource(path))
    return `Faultlab does not take ${path} for part of a solution. Choose another name.`;
  // Some file systems ignore case, so an export could not hold both files.
  const other = Object.keys(ide.state.files).find(
    (one) => one.toLowerCase() === path.toLowerCase(),
  );
  if (other !== undefined) return `${other} exists already.`;
  ide.edit(path, '');
  ide.store.set({ file: path });
  return undefined;
}

async function rename(ide: Ide, at: number, name: string): Promise<string | undefined> {
  if (!/^[\p{ID_Start}_$#][\p{ID_Continue}$]*$/u.test(name))
    return `“${name}” is not a valid name.`;
  const { files, file } = ide.state;
  const changed = await (await ide.types()).call('rename', files, file, at, name);
  if (typeof changed === 'string') return changed;
  const fixed = Object.keys(changed).find(isReadOnly);
  if (fixed !== undefined) return `${fixed} uses this name too, and is read-only.`;
  if (files !== ide.state.files) return 'The files have changed meanwhile. Try again.';
  if (Object.keys(changed).length === 1) ide.edit(file, changed[file]!);
  else if (ide.replaceFiles(changed, `renaming to ${name}`))
    ide.notify(`Renamed in ${Object.keys(changed).join(', ')}.`);
  return undefined;
}

function About(): VNode {
  return (
    <>
      <p>
        This page tests your code with the same simulator and the same tests as the{' '}
        <code>faultlab</code> command. Everything runs in your browser. After the first visit it
        also works offline.
      </p>
      <ul>
        <li>
          <b>Your work is stored only in this browser.</b> Clearing the site's data deletes it, so
          export it from time to time.
        </li>
        <li>
          <b>Your progress and score here are not a grade.</b> To hand in your work, export it.
        </li>
        <li>
          <b>Tests that measure memory do not run here.</b> The list of tests marks them, and the
          score leaves them out.
        </li>
        <li>
          <b>
            Your code must use its <code>env</code>
          </b>{' '}
          for time and randomness. Only the command simulates Node.js and loads npm packages.
        </li>
        <li>
          <b>The page contains the reference solutions,</b> because the tests run them next to your
          code. If you are taking a course, follow its rules, and do not read them.
        </li>
      </ul>
      <p>
        <b>Keys:</b> {TEST_KEY} tests, F6 goes to the next pane, F12 or a click with Ctrl or ⌘ goes
        to a definition, F2 renames, and Ctrl+Space completes a name.
      </p>
    </>
  );
}
