/** The parameters that several Raft scenarios share, each with its own default. */
import { z } from 'zod';
import { settableMs } from '../../framework/definitions/define/phases.ts';

/** Returns the schema of the parameter `snapshotEvery`. */
export function snapshotEveryField(entries: number): z.ZodDefault<z.ZodInt> {
  return z
    .int()
    .min(0)
    .default(entries)
    .describe('entries between snapshots, or 0 for no snapshots');
}

/** Returns the schema of the parameter `pumpMs`. */
export function pumpField(ms: number): ReturnType<typeof settableMs> {
  return settableMs(
    0,
    ms,
    'maximum pause between extra commands, which are sent to all servers so that deposed ' +
      'leaders also get some; 0 sends none',
  );
}
