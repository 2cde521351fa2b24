import { existsSync, readFileSync } from 'node:fs';
import { packageFile } from '../../framework/common/node-package-file.ts';
import type { MeasuredCurve } from '../../framework/report/figure/measured.ts';
import { packs } from '../../scenarios/catalogue.ts';
import type { MeasuredFigure } from './figures.ts';

/**
 * Returns the figures of all systems with the measurements that are saved in `docs/figures/`.
 * @throws Error if a figure has no saved measurements. The message says how to create them.
 */
export function measuredFigures(): MeasuredFigure[] {
  return packs.flatMap((pack) =>
    (pack.figures ?? []).map((figure) => {
      const file = `docs/figures/${pack.name}-${figure.name}.json`;
      if (!existsSync(packageFile(file))) {
        const command = `npx faultlab figure ${pack.name}/${figure.name} --json > ${file}`;
        throw new Error(`${file} is missing; run "${command}"`);
      }
      const saved = JSON.parse(readFileSync(packageFile(file), 'utf8')) as {
        curves: MeasuredCurve[];
      };
      return { pack, figure, curves: saved.curves.map(restored) };
    }),
  );
}

/** Converts a saved curve's nulls back to Infinity, which JSON cannot represent. */
function restored(curve: MeasuredCurve): MeasuredCurve {
  const [below, above] = curve.tolerance;
  return {
    ...curve,
    tolerance: [below ?? Infinity, above ?? Infinity],
    worst: curve.worst === null ? Infinity : curve.worst,
    points: curve.points.map((point) => ({ ...point, deviation: point.deviation ?? Infinity })),
  };
}
