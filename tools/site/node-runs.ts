/** The failing runs that the site opens in the viewer. */
import { readdirSync } from 'node:fs';
import { packageFile } from '../../framework/common/node-package-file.ts';

/** The shrunk failure of each bug in the gallery, as `testProperty` saved it. */
const GALLERY = 'examples/gallery/regressions';

/** Returns the arguments of `faultlab view` that select each run, by the path of its page. */
export function viewedRuns(): Map<string, readonly string[]> {
  const runs = readdirSync(packageFile(GALLERY)).map((file): [string, string[]] => [
    `runs/${file.replace(/-\w+\.json$/, '')}.html`,
    [`${GALLERY}/${file}`],
  ]);
  return new Map([
    ['runs/orders.html', ['examples/orders/orders.scenario.ts', '--seed', '7']],
    ...runs,
  ]);
}
