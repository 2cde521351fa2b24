import { dirname } from 'node:path';
import { TraceMap } from '@jridgewell/trace-mapping';
import { loggedBundle } from '../../../nodejs/load/bundle-log.ts';
import { mapFrames } from '../../user-code/node-user-code.ts';

/** Maps the frames of Node.js programs in a killed worker's stack, by bundling them again. */
export async function inProgramSources(stack: string): Promise<string> {
  let mapped = stack;
  for (const name of new Set(stack.match(/\bbundle-\w+\.js/g))) {
    const logged = loggedBundle(name);
    if (logged === undefined) continue;
    const { CompiledBundle } = await import('../../../nodejs/load/compiled-bundle.ts');
    const { bundleFile } = await import('../../../nodejs/load/bundle.ts');
    try {
      // If the program has been edited since, the new bundle's name matches no frame.
      const { filename, bundle } = new CompiledBundle(bundleFile(logged.entry, logged.options));
      mapped = mapFrames(mapped, filename, new TraceMap(bundle.map), dirname(bundle.entry));
    } catch {
      // The program no longer compiles, so its frames stay unmapped.
    }
  }
  return mapped;
}
