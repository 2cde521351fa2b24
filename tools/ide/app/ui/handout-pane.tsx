import type { VNode } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { useStore } from '../../../viewer/app/hooks.ts';
import { FREE_PLAY } from '../../page-data.ts';
import type { Ide } from './ide.ts';
import { Splitter } from './splitter.tsx';
import { describedRun, sectionOf, shownRunOf } from './state.ts';

export function HandoutPane({ ide }: { readonly ide: Ide }): VNode {
  const state = useStore(ide.store, 'unit', 'handout', 'results', 'single', 'tab', 'cluster');
  const { unit, handout, cluster } = state;
  const article = useRef<HTMLElement>(null);
  const run = shownRunOf(state);
  const failure = run && describedRun(run).result;
  useLayoutEffect(() => {
    const root = article.current!;
    const heading = elementWithId(root, handout.anchor);
    if (heading === undefined) root.scrollTop = 0;
    else heading.scrollIntoView();
  }, [handout]);
  useLayoutEffect(() => {
    const { rule, reason = '' } = failure ?? {};
    const section = rule && sectionOf(rule, unit);
    if (section?.name !== handout.name) return;
    const item = ruleElement(article.current!, section.anchor, rule!.number);
    if (item === undefined) return;
    const note = Object.assign(document.createElement('p'), { className: 'broken-note' });
    note.textContent = reason;
    item.append(note);
    item.classList.add('broken');
    if (section.anchor === handout.anchor) item.scrollIntoView({ block: 'center' });
    return () => {
      item.classList.remove('broken');
      note.remove();
    };
  }, [handout, failure?.digest, cluster === undefined]);
  const follow = (event: MouseEvent): void => {
    const to = (event.target as Element).closest('a')?.dataset['handout'];
    if (to === undefined) return;
    event.preventDefault();
    const [name = '', anchor = ''] = to.split('#');
    if (anchor !== FREE_PLAY) ide.store.set({ handout: { name, anchor } });
    else if (ide.runs.mayRun()) ide.store.set({ cluster: {}, pane: 'result' });
  };
  return (
    <section class="pane handout" aria-label="Handout">
      {handout.name !== unit.handout && (
        <div class="bar">
          <button type="button" class="link" onClick={() => ide.openAddress(`#${ide.state.part}`)}>
            ← Back to {unit.title}
          </button>
        </div>
      )}
      <article
        ref={article}
        tabIndex={0}
        onClick={follow}
        dangerouslySetInnerHTML={{ __html: ide.data.handouts[handout.name]! }}
      />
      {cluster === undefined ? (
        <Splitter ide={ide} name="handout" label="Width of the handout" edge="right" />
      ) : (
        <Splitter ide={ide} name="handout-row" label="Height of the handout" edge="bottom" />
      )}
    </section>
  );
}

function elementWithId(root: Element, id: string): Element | undefined {
  return id === '' ? undefined : (root.querySelector(`[id="${CSS.escape(id)}"]`) ?? undefined);
}

/** Returns a numbered rule after a heading, or else the table of limits after that heading. */
function ruleElement(
  root: Element,
  anchor: string,
  number: number | undefined,
): Element | undefined {
  const all = [...root.children];
  const after = all.slice(all.indexOf(elementWithId(root, anchor) ?? all[0]!));
  if (number !== undefined)
    return after.find(({ tagName }) => tagName === 'OL')?.children[number - 1];
  const limits = after.findIndex(({ id }) => id.startsWith('limits'));
  return limits < 0 ? undefined : after.slice(limits).find((one) => one.querySelector('table'));
}
