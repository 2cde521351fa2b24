/** Describes what a crash has done to the data that a node had not synced. */
import type { LostBytes, TraceRecord } from '../../../sim/index.ts';

const MAX_RANGES = 3;

/** Returns undefined for a record that says nothing about unsynced data. */
export function diskLossText({ kind, label, node, payload }: TraceRecord): string | undefined {
  if (kind !== 'save') return undefined;
  if (label === 'still unsynced')
    return `only the process ends on ${node}, so its writes stay readable but unsynced`;
  if (label === 'power cut') return `cut the power of ${node} while its process is down`;
  if (label !== 'lost bytes') return undefined;
  const { file, zeroed, reverted, lost } = payload as LostBytes;
  const parts = [
    zeroed.length > 0 && `has zeros in ${rangesText(zeroed)}`,
    reverted.length > 0 && `has older data in ${rangesText(reverted)}`,
    lost.length > 0 && `has lost ${rangesText(lost)}`,
  ].filter((part) => part !== false);
  return parts.length === 0 ? undefined : `on ${node}, ${file} ${parts.join(', and ')}`;
}

/** Formats ranges with inclusive ends, as in `bytes 0-511, 1024-1535`. */
function rangesText(ranges: LostBytes['lost']): string {
  const shown = ranges.slice(0, MAX_RANGES).map(([from, to]) => `${from}-${to - 1}`);
  const more = ranges.length > MAX_RANGES ? ` and ${ranges.length - MAX_RANGES} more` : '';
  return `bytes ${shown.join(', ')}${more}`;
}
