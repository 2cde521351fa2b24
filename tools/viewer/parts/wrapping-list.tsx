import type { ComponentChildren, VNode } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';

/** The number of consecutive rows that are rendered or left out together. */
const GROUP_ROWS = 50;
/** The height that is assumed for a row that has never been rendered, in em. */
const ROW_EM = 2;

interface ListProps {
  readonly label: string;
  readonly count: number;
  /** The index of the row that is scrolled into view, or -1. That row must set `aria-current`. */
  readonly current: number;
  readonly row: (i: number) => ComponentChildren;
}

/** A long list of rows that differ in height. Only the rows near the visible ones are rendered. */
export function WrappingList({ label, count, current, row }: ListProps): VNode {
  const box = useRef<HTMLDivElement>(null);
  useEffect(() => {
    const list = box.current!;
    const shown = list.querySelector('[aria-current]')?.getBoundingClientRect();
    const { top, bottom, height } = list.getBoundingClientRect();
    if (shown === undefined || (shown.top >= top && shown.bottom <= bottom)) return;
    list.scrollTop += shown.top - top - height / 2;
  }, [current]);
  const firsts = Array.from({ length: Math.ceil(count / GROUP_ROWS) }, (_, i) => i * GROUP_ROWS);
  return (
    <div class="list" ref={box} role="region" tabIndex={0} aria-label={label}>
      {firsts.map((first) => (
        <Group
          key={first}
          first={first}
          count={Math.min(GROUP_ROWS, count - first)}
          isNeeded={Math.abs(first + GROUP_ROWS / 2 - Math.max(0, current)) <= GROUP_ROWS}
          row={row}
        />
      ))}
    </div>
  );
}

interface GroupProps extends Pick<ListProps, 'count' | 'row'> {
  readonly first: number;
  /** If true, the rows are rendered even if they are out of sight. */
  readonly isNeeded: boolean;
}

function Group({ first, count, isNeeded, row }: GroupProps): VNode {
  const box = useRef<HTMLDivElement>(null);
  const [isNear, setNear] = useState(false);
  useEffect(() => {
    const observer = new IntersectionObserver(
      (changes) => setNear(changes.at(-1)!.isIntersecting),
      {
        root: box.current!.parentElement,
        rootMargin: '100% 0px',
      },
    );
    observer.observe(box.current!);
    return () => observer.disconnect();
  }, []);
  if (isNear || isNeeded) {
    return <div ref={box}>{Array.from({ length: count }, (_, i) => row(first + i))}</div>;
  }
  return <div ref={box} style={{ height: `${count * ROW_EM}em` }} />;
}
