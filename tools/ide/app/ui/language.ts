/** Connects the editor to TypeScript's language service, for errors, completion and navigation. */
import { autocompletion, type Completion, type CompletionSource } from '@codemirror/autocomplete';
import { linter } from '@codemirror/lint';
import { StateEffect, StateField, type EditorState, type Extension } from '@codemirror/state';
import { EditorView, hoverTooltip, keymap, showTooltip, type Tooltip } from '@codemirror/view';
import { EXERCISE_SCENARIO, type Files } from '../../page-data.ts';
import type { CallInfo, SymbolInfo } from '../types/types.ts';
import type { Ide } from './ide.ts';

/** CodeMirror's names for the kinds of TypeScript's completions that it names differently. */
const ICONS: Readonly<Record<string, string>> = {
  const: 'constant',
  let: 'variable',
  var: 'variable',
  parameter: 'variable',
  alias: 'type',
};

const setCall = StateEffect.define<Tooltip | null>();

/** Holds the signature of the call that the student is typing. */
const callField = StateField.define<Tooltip | null>({
  create: () => null,
  update(tooltip, { effects, changes }) {
    const effect = effects.find((one) => one.is(setCall));
    return effect ? effect.value : tooltip && { ...tooltip, pos: changes.mapPos(tooltip.pos) };
  },
  provide: (field) => showTooltip.from(field),
});

/** Returns the extensions for one file. */
export function languageFor(ide: Ide, file: string): Extension {
  // The page has no declarations for `defineScenario`.
  if (file === EXERCISE_SCENARIO) return [];
  const filesOf = ({ doc }: EditorState): Files =>
    file in ide.state.files ? { ...ide.state.files, [file]: doc.toString() } : ide.state.files;
  const hover = hoverTooltip(async ({ state }, at) => {
    const info = await (await ide.types()).call('symbolAt', filesOf(state), file, at);
    return info
      ? { pos: info.from, end: info.to, create: () => ({ dom: infoElement(info) }) }
      : null;
  });
  if (file.startsWith('/')) return [hover, navigation(ide, file)];
  const complete: CompletionSource = async (context) => {
    const word = context.matchBefore(/[\w$]*/)!;
    if (!context.explicit && word.text === '' && !context.matchBefore(/\./)) return null;
    const [service, files] = [await ide.types(), filesOf(context.state)];
    const entries = await service.call('completions', files, file, context.pos);
    const options = entries.map(({ name, kind, sortText }): Completion => ({
      label: name,
      type: ICONS[kind] ?? kind,
      boost: -Number.parseInt(sortText) || 0,
      async info() {
        const info = await service.call('completionInfo', files, file, context.pos, name);
        return info ? infoElement(info) : null;
      },
    }));
    return { from: word.from, options, validFor: /^[\w$]*$/ };
  };
  const lint = linter(async ({ state }) => {
    const problems = await (await ide.types()).call('problems', filesOf(state), file);
    return problems.map(({ from, to, message }) => ({ from, to, message, severity: 'error' }));
  });
  const help = signatureHelp(async (state) =>
    (await ide.types()).call('callAt', filesOf(state), file, state.selection.main.head),
  );
  return [autocompletion({ override: [complete] }), lint, hover, help, navigation(ide, file)];
}

/** Goes to a definition with F12 or a click with Ctrl, and renames with F2. */
function navigation(ide: Ide, file: string): Extension {
  const goToDefinition = async (at: number): Promise<void> => {
    const { files } = ide.state;
    const found = await (await ide.types()).call('definition', files, file, at);
    if (found === undefined)
      return ide.notify('There is no definition for the text at the cursor.');
    if (!(found.path in files))
      ide.store.set({ declarations: { ...ide.state.declarations, [found.path]: found.text } });
    ide.showPlace(found, files);
  };
  const askForName = ({ state }: EditorView): boolean => {
    const word = state.wordAt(state.selection.main.head);
    if (word === null || state.readOnly) return false;
    const name = state.sliceDoc(word.from, word.to);
    ide.store.set({ dialog: { kind: 'rename', name, at: word.from } });
    return true;
  };
  const jump = (at: number | null): boolean => {
    if (at !== null) void goToDefinition(at);
    return true;
  };
  return [
    keymap.of([
      { key: 'F12', run: ({ state }) => jump(state.selection.main.head) },
      { key: 'F2', run: askForName },
    ]),
    EditorView.domEventHandlers({
      mousedown: (event, view) => (event.ctrlKey || event.metaKey) && jump(view.posAtCoords(event)),
    }),
  ];
}

/** Shows a call's signature from its opening parenthesis or a comma, until the cursor leaves it. */
function signatureHelp(callAt: (state: EditorState) => Promise<CallInfo | undefined>): Extension {
  const hide = (view: EditorView): boolean => {
    if (view.state.field(callField) !== null) view.dispatch({ effects: setCall.of(null) });
    return false;
  };
  const refresh = async (view: EditorView): Promise<void> => {
    const { doc, selection } = view.state;
    const call = await callAt(view.state);
    if (view.state.doc !== doc || !view.state.selection.eq(selection)) return;
    const create = (): { dom: HTMLElement } => ({ dom: callElement(call!) });
    view.dispatch({
      effects: setCall.of(call ? { pos: selection.main.head, above: true, create } : null),
    });
  };
  const listener = EditorView.updateListener.of(({ view, state, docChanged, selectionSet }) => {
    const { head } = state.selection.main;
    const isStart = docChanged && /[(,] ?$/.test(state.sliceDoc(Math.max(0, head - 2), head));
    const isOpen = state.field(callField) !== null && (docChanged || selectionSet);
    if (isStart || isOpen) void refresh(view);
  });
  const blur = (_: FocusEvent, view: EditorView): void => queueMicrotask(() => hide(view));
  return [
    callField,
    listener,
    keymap.of([{ key: 'Escape', run: hide }]),
    EditorView.domEventHandlers({ blur }),
  ];
}

function callElement({ pieces: [before, parameter, after], documentation }: CallInfo): HTMLElement {
  const element = infoElement({ signature: before, documentation });
  const active = Object.assign(document.createElement('b'), { textContent: parameter });
  element.firstElementChild!.append(active, after);
  return element;
}

function infoElement({
  signature,
  documentation,
}: Pick<SymbolInfo, 'signature' | 'documentation'>): HTMLElement {
  const element = Object.assign(document.createElement('div'), { className: 'symbol' });
  element.appendChild(document.createElement('code')).textContent = signature;
  if (documentation !== '')
    element.appendChild(document.createElement('p')).textContent = documentation;
  return element;
}
