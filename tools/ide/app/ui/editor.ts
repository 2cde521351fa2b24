/** The code editor. It follows the page's state, and keeps an undo history for each file. */
import { closeBrackets, closeBracketsKeymap } from '@codemirror/autocomplete';
import { defaultKeymap, history, historyKeymap, indentWithTab } from '@codemirror/commands';
import { javascript } from '@codemirror/lang-javascript';
import { bracketMatching, indentOnInput, syntaxHighlighting } from '@codemirror/language';
import { lintKeymap } from '@codemirror/lint';
import { highlightSelectionMatches, searchKeymap } from '@codemirror/search';
import {
  Annotation,
  ChangeSet,
  EditorState,
  Text,
  Transaction,
  type ChangeSpec,
  type Extension,
  type TransactionSpec,
} from '@codemirror/state';
import {
  Decoration,
  drawSelection,
  EditorView,
  highlightActiveLineGutter,
  keymap,
  lineNumbers,
} from '@codemirror/view';
import { classHighlighter } from '@lezer/highlight';
import { diffLines } from 'diff';
import { EXERCISE_SCENARIO } from '../../page-data.ts';
import { handoutLink } from './handout-link.ts';
import type { Ide } from './ide.ts';
import { languageFor } from './language.ts';
import { decorationsOf, setValues, valuesField } from './recorded-values.ts';
import { shownRunOf, visitsOf, type IdeState } from './state.ts';

/** Marks a change that came from the page's state, and so need not be saved. */
const fromState = Annotation.define<boolean>();

const COMMON: Extension = [
  lineNumbers(),
  highlightActiveLineGutter(),
  history(),
  drawSelection(),
  indentOnInput(),
  bracketMatching(),
  closeBrackets(),
  highlightSelectionMatches(),
  syntaxHighlighting(classHighlighter),
  javascript({ typescript: true }),
  valuesField,
  keymap.of([
    ...closeBracketsKeymap,
    ...defaultKeymap,
    ...searchKeymap,
    ...historyKeymap,
    ...lintKeymap,
    indentWithTab,
  ]),
];

/** Comparing two texts that differ in more lines would block the page. */
const MAX_CHANGED_LINES = 2000;

/** Returns true for the test of the first exercise, and for declarations. */
export function isReadOnly(file: string): boolean {
  return file === EXERCISE_SCENARIO || file.startsWith('/');
}

export class Editor {
  private readonly ide: Ide;
  private readonly view: EditorView;
  /** The state of each file that is not on the screen. */
  private readonly states = new Map<string, EditorState>();
  private readonly stopListening: () => void;
  private shown: IdeState;

  constructor(ide: Ide, parent: Element) {
    this.ide = ide;
    this.shown = ide.state;
    this.view = new EditorView({ parent, state: this.stateOf(this.shown.file) });
    // The store may change during an update of the view, which cannot start another one.
    this.stopListening = ide.store.listen(() => queueMicrotask(() => this.follow()));
    this.showValues();
  }

  close(): void {
    this.stopListening();
    this.view.destroy();
  }

  private stateOf(file: string): EditorState {
    const { ide } = this;
    const onUpdate = EditorView.updateListener.of(({ docChanged, state, transactions }) => {
      if (docChanged && !transactions.some((one) => one.annotation(fromState)))
        ide.edit(file, state.doc.toString());
    });
    const extensions = [
      COMMON,
      languageFor(ide, file),
      handoutLink(ide, file),
      onUpdate,
      EditorState.readOnly.of(isReadOnly(file)),
      EditorView.contentAttributes.of({
        'aria-label': file,
        'aria-description': 'F6, or Escape and then Tab, leaves the editor.',
        tabindex: '0',
      }),
    ];
    return this.states.get(file) ?? EditorState.create({ doc: textOf(ide.state), extensions });
  }

  private follow(): void {
    const [before, state] = [this.shown, this.ide.state];
    const { view } = this;
    const { file, place } = state;
    this.shown = state;
    for (const [path, hidden] of this.states) {
      const text = state.files[path];
      if (path !== before.file && text !== undefined && text !== before.files[path])
        this.states.set(path, hidden.update(replacementOf(hidden.doc, text, state)).state);
    }
    if (file !== before.file) {
      this.states.set(before.file, view.state);
      view.setState(this.stateOf(file));
      view.dispatch({
        effects: EditorView.scrollIntoView(view.state.selection.main.head, { y: 'center' }),
      });
    }
    const isReplaced = view.state.doc.toString() !== withNewlines(textOf(state));
    if (isReplaced) view.dispatch(replacementOf(view.state.doc, textOf(state), state));
    if (isReplaced || file !== before.file || visitsOf(state).at(-1) !== visitsOf(before).at(-1))
      this.showValues();
    // The editor shrinks when a run opens in the cluster view, and must keep its line in view.
    const shrinks = before.cluster === undefined && state.cluster?.run !== undefined;
    if (place?.path !== file || (!shrinks && place === before.place)) return;
    const doc = docOf(place.files[file] ?? textOf(state));
    const { from, text } = doc.line(Math.min(place.line, doc.lines));
    const anchor = changesBetween(doc, view.state.doc).mapPos(from + text.search(/\S|$/));
    view.dispatch({
      ...(place !== before.place && place.movesCursor && { selection: { anchor } }),
      effects: EditorView.scrollIntoView(anchor, { y: 'center' }),
    });
  }

  /** Shows the values of the last visit. Their lines are those of the run's version of the file. */
  private showValues(): void {
    const { view, ide } = this;
    const frame = visitsOf(ide.state).at(-1)?.frame;
    let values = Decoration.none;
    if (frame?.path === ide.state.file) {
      const doc = docOf(shownRunOf(ide.state)!.inputs.files[frame.path]!);
      const decorations = decorationsOf(doc, frame, (source) => void ide.runs.ask(source));
      values = decorations.map(changesBetween(doc, view.state.doc));
    }
    view.dispatch({ effects: setValues.of(values) });
  }
}

function textOf({ files, declarations, file }: IdeState): string {
  return files[file] ?? declarations[file]!;
}

/** Gives a document the text that it has in the page's state. Undo skips another tab's changes. */
function replacementOf(doc: Text, text: string, state: IdeState): TransactionSpec {
  const isOwn = state.files !== state.filesFromOtherTab;
  return {
    changes: changesBetween(doc, docOf(text)),
    annotations: [fromState.of(true), Transaction.addToHistory.of(isOwn)],
  };
}

function withNewlines(text: string): string {
  return text.replaceAll(/\r\n?/g, '\n');
}

function docOf(text: string): Text {
  return Text.of(withNewlines(text).split('\n'));
}

/** Returns the changes from one text to another. They leave all common lines in place. */
function changesBetween(old: Text, doc: Text): ChangeSet {
  const pieces = diffLines(old.toString(), doc.toString(), { maxEditLength: MAX_CHANGED_LINES });
  if (pieces === undefined)
    return ChangeSet.of({ from: 0, to: old.length, insert: doc }, old.length);
  const changes: ChangeSpec[] = [];
  let from = 0;
  for (const [i, { value, added, removed }] of pieces.entries()) {
    const replacement = pieces[i + 1]?.added === true ? pieces[i + 1]!.value : '';
    if (removed) changes.push(differenceOf(value, replacement, from));
    else if (added && pieces[i - 1]?.removed !== true) changes.push({ from, insert: value });
    if (!added) from += value.length;
  }
  return ChangeSet.of(changes, old.length);
}

/** Returns one change that leaves the common start and end of two texts at an offset in place. */
function differenceOf(old: string, text: string, offset: number): ChangeSpec {
  const shorter = Math.min(old.length, text.length);
  let [from, end] = [0, 0];
  while (from < shorter && old[from] === text[from]) from++;
  while (from + end < shorter && old.at(-1 - end) === text.at(-1 - end)) end++;
  const insert = text.slice(from, text.length - end);
  return { from: offset + from, to: offset + old.length - end, insert };
}
