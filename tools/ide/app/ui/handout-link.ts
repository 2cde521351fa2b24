/** A skeleton cites its handout by a path in a project. The page shows a link in its place. */
import type { Extension, Text } from '@codemirror/state';
import { Decoration, EditorView, WidgetType, type DecorationSet } from '@codemirror/view';
import type { Ide } from './ide.ts';
import { focusPane } from './keyboard.ts';

const PATH = /(?<=The task is in )handouts\/[\w-]+\.md/;

class LinkWidget extends WidgetType {
  private readonly open: () => void;

  constructor(open: () => void) {
    super();
    this.open = open;
  }

  toDOM(): HTMLElement {
    const link = { className: 'link', textContent: 'the handout', tabIndex: -1 };
    const button = Object.assign(document.createElement('button'), link);
    button.addEventListener('click', this.open);
    return button;
  }
}

/** Returns the extension that links the first line of a file to the handout of the file's lab. */
export function handoutLink(ide: Ide, file: string): Extension {
  const unit = ide.data.units.find(({ files }) => files.includes(file));
  if (unit === undefined) return [];
  const widget = new LinkWidget(() => {
    if (ide.state.handout.name !== unit.handout)
      ide.store.set({ handout: { name: unit.handout, anchor: '' } });
    focusPane(ide, 'handout');
  });
  const linkIn = (doc: Text): DecorationSet => {
    const match = PATH.exec(doc.line(1).text);
    if (match === null) return Decoration.none;
    const [from, to] = [match.index, match.index + match[0].length];
    return Decoration.set(Decoration.replace({ widget }).range(from, to));
  };
  return [
    EditorView.decorations.compute(['doc'], ({ doc }) => linkIn(doc)),
    EditorView.atomicRanges.of(({ state }) => linkIn(state.doc)),
  ];
}
