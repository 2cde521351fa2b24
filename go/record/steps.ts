import type { Step } from '../../harness/explain/recording.ts';

/** Parses the lines of recorder/recorder.go. Other output, such as a panic, ends them. */
export function parseSteps(lines: string, firstSite: number = 0): Step[] {
  const steps: Step[] = [];
  for (const line of lines.split('\n')) {
    const [site, ...values] = line.split('\t');
    if (!/^\d+$/.test(site!)) break;
    steps.push([firstSite + Number(site), ...values]);
  }
  return steps;
}
