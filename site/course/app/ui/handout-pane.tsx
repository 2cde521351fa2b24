import type { VNode } from 'preact';
import { useEffect, useLayoutEffect, useRef } from 'preact/hooks';
import { useStore } from '../../../../viewer/app/hooks.ts';
import type { FailureReport } from '../reports.ts';
import type { Course } from './course.ts';

type Rule = NonNullable<FailureReport['rule']>;

export function HandoutPane({ course }: { readonly course: Course }): VNode {
  const { unit, handout } = useStore(course.store, 'unit', 'handout', 'labs');
  const article = useRef<HTMLElement>(null);
  const { failure } = course;
  const cited = failure?.rule?.cited;
  useLayoutEffect(() => {
    const root = article.current!;
    const isCited = cited?.handout === handout.name;
    const item = isCited ? ruleElement(root, cited) : undefined;
    const note = Object.assign(document.createElement('p'), { className: 'broken-note' });
    note.textContent = failure?.reason ?? '';
    item?.classList.add('broken');
    if (item?.tagName === 'LI') item.append(note);
    else item?.after(note);
    item?.scrollIntoView({ block: 'center' });
    return () => {
      item?.classList.remove('broken');
      note.remove();
    };
  }, [handout, failure?.digest]);
  useEffect(() => {
    const root = article.current!;
    if (handout.anchor === '' && root.querySelector('.broken') === null) root.scrollTop = 0;
    else if (cited?.anchor !== handout.anchor || root.querySelector('.broken') === null)
      elementWithId(root, handout.anchor)?.scrollIntoView();
  }, [handout]);
  const follow = (event: MouseEvent): void => {
    const to = (event.target as Element).closest('a')?.dataset['handout'];
    if (to === undefined) return;
    event.preventDefault();
    const [name = '', anchor = ''] = to.split('#');
    course.store.set({ handout: { name, anchor } });
  };
  return (
    <section class="pane handout" aria-label="Handout">
      {handout.name !== unit.handout && (
        <div class="bar">
          <button
            type="button"
            class="link"
            onClick={() => course.openAddress(`#${course.state.part}`)}
          >
            ← Back to {unit.title}
          </button>
        </div>
      )}
      <article
        ref={article}
        tabIndex={0}
        onClick={follow}
        dangerouslySetInnerHTML={{ __html: course.data.handouts[handout.name]! }}
      />
    </section>
  );
}

function elementWithId(root: Element, id: string): Element | undefined {
  return id === '' ? undefined : (root.querySelector(`[id="${CSS.escape(id)}"]`) ?? undefined);
}

/** Returns a numbered rule after a heading, or else the table of limits after that heading. */
function ruleElement(
  root: Element,
  { anchor, number }: NonNullable<Rule['cited']>,
): Element | undefined {
  const all = [...root.children];
  const after = all.slice(all.indexOf(elementWithId(root, anchor) ?? all[0]!));
  if (number !== undefined)
    return after.find(({ tagName }) => tagName === 'OL')?.children[number - 1];
  const limits = after.findIndex(({ id }) => id.startsWith('limits'));
  return limits < 0 ? undefined : after.slice(limits).find((one) => one.querySelector('table'));
}
