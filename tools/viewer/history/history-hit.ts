import { lowerBound } from '../../../framework/common/lists.ts';
import { rowAt, usAt, xOf } from '../canvas/frame.ts';
import { boxOf } from './draw-remarks.ts';
import { type HistoryRow, type Remark } from './history-rows.ts';
import { barsIn, type Scene } from './scene.ts';

/** The operation or annotation under the pointer. */
export type HistoryHit =
  | { readonly kind: 'operation'; readonly operation: number }
  | { readonly kind: 'remark'; readonly remark: Remark };

/** The maximum distance between the pointer and an item that it selects, in px. */
const NEAR_PX = 3;

export function hitIn(scene: Scene, x: number, y: number): HistoryHit | undefined {
  const row = rowAt(scene, scene.rows, y);
  if (row === undefined) return undefined;
  const remark = row.remarks.find((each) => {
    const { left, right, top, height } = boxOf(scene, row, each);
    return x >= left - NEAR_PX && x <= right + NEAR_PX && y >= top && y <= top + height;
  });
  if (remark !== undefined) return { kind: 'remark', remark };
  if (y < barsIn(scene, row).top - 8) return undefined;
  const operation = operationAt(scene, row, x);
  return operation === undefined ? undefined : { kind: 'operation', operation };
}

/** Returns the operation at an x coordinate, preferring a highlighted one and then the nearest. */
function operationAt(scene: Scene, row: HistoryRow, x: number): number | undefined {
  const first = lowerBound(row.until, usAt(scene, x - NEAR_PX - 2));
  const last = lowerBound(row.from, usAt(scene, x + NEAR_PX));
  let best: number | undefined;
  let least = Infinity;
  for (let i = first; i < Math.min(last, first + 200); i++) {
    const operation = row.operations[i] as number;
    const left = xOf(scene, row.from[i] as number);
    const right = Math.max(left, xOf(scene, row.until[i] as number));
    const away = x < left ? left - x : x > right ? x - right : 0;
    const isSpecial = operation === scene.culprit || scene.stuck.has(operation);
    // If several bars share a pixel, prefer a highlighted one.
    const distance = isSpecial && away <= NEAR_PX + 2 ? -1 : away;
    if (distance < least) [best, least] = [operation, distance];
  }
  return best;
}
