import type { ComponentChildren, VNode } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { em, scaleOf } from '../canvas/scale.ts';

/** The number of rows that are rendered above and below the visible ones, to avoid gaps. */
const SPARE = 8;

interface ListProps {
  readonly label: string;
  readonly count: number;
  readonly rowPx: number;
  /** The index of the row that is scrolled into view, or -1 for none. */
  readonly current: number;
  readonly row: (i: number) => ComponentChildren;
}

/** A virtualized list of rows of equal height. Only the visible rows are rendered. */
export function List({ label, count, rowPx, current, row }: ListProps): VNode {
  const box = useRef<HTMLDivElement>(null);
  const [top, setTop] = useState(0);
  const height = box.current === null ? 600 : box.current.clientHeight / scaleOf(box.current);
  useEffect(() => {
    const element = box.current;
    if (element === null || current < 0) return;
    const scaledPx = rowPx * scaleOf(element);
    const at = current * scaledPx;
    if (at < element.scrollTop || at > element.scrollTop + element.clientHeight - scaledPx) {
      element.scrollTop = at - element.clientHeight / 2;
    }
  }, [current, rowPx]);
  const first = Math.max(0, Math.floor(top / rowPx) - SPARE);
  const end = Math.min(count, Math.ceil((top + height) / rowPx) + SPARE);
  const rows = Array.from({ length: Math.max(0, end - first) }, (_, i) => row(first + i));
  return (
    <div
      class="list"
      ref={box}
      role="region"
      tabIndex={0}
      aria-label={label}
      onScroll={({ currentTarget }) => setTop(currentTarget.scrollTop / scaleOf(currentTarget))}
    >
      <div style={{ height: em(count * rowPx), position: 'relative' }}>
        <div style={{ position: 'absolute', top: em(first * rowPx), left: 0, right: 0 }}>
          {rows}
        </div>
      </div>
    </div>
  );
}
