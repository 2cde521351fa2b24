import * as fs from 'node:fs';

/**
 * Returns the peak resident memory of this process, in MB. On Linux it reads `VmHWM`, because a
 * child inherits its parent's `maxRSS` even across exec, which would inflate the result.
 */
export function peakMb(): number {
  const status = '/proc/self/status';
  const mark = fs.existsSync(status)
    ? /^VmHWM:\s*(\d+) kB$/m.exec(fs.readFileSync(status, 'utf8'))?.[1]
    : undefined;
  const kib = mark === undefined ? process.resourceUsage().maxRSS : Number(mark);
  return (kib * 1024) / 1e6;
}
