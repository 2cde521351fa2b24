/** Decides whether a recording leaves out the unchanged reference layer below a lab. */
import type { Pack } from '../../../pack/pack.ts';
import type { Job } from '../../../harness/job/job.ts';
import type { LowerLayer } from '../../../definitions/recording/recording.ts';
import { isInFile, stackPlaces } from '../../../definitions/recording/stack-places.ts';

/** @param texts the text of each of the layer's files. Undefined if the layer was changed */
export function lowerLayerOf(
  pack: Pack | undefined,
  texts: ReadonlyMap<string, string> | undefined,
  { foldsLowerLayer = false, original, recordsState }: Job,
): LowerLayer | undefined {
  if (pack?.lowerLayerSource === undefined || texts === undefined) return undefined;
  const { name, lab } = pack.lowerLayerSource;
  const { stack, rule } = original?.result ?? {};
  const files = [...texts.keys()];
  const [origin] = stackPlaces(stack);
  const hasThrown = origin !== undefined && files.some((file) => isInFile(origin, file));
  const hasFailed = hasThrown || Number.parseInt(rule?.part ?? '', 10) === lab;
  const field = recordsState?.name;
  const hasField =
    field !== undefined &&
    [...texts.values()].some((text) => text.split(/[^\w$#]+/).includes(field));
  return { name, files, isFolded: foldsLowerLayer && !hasFailed && !hasField };
}
