/** Keeps the output of the runs that have not finished, because those cannot be repeated for it. */
import { MAX_LIVE_LINES, type LiveLine, type UnfinishedOutput } from '../reports.ts';

/** The output is reported at most this often, in ms. Most runs finish sooner. */
const REPORT_MS = 300;

export class UnfinishedRuns {
  private readonly report: (output: UnfinishedOutput | undefined) => void;
  /** The runs that have printed something, in the order of their first lines. */
  private readonly runs = new Set<UnfinishedOutput>();
  private isDue = false;

  /** @param report receives the output of the oldest run, or undefined once all have finished */
  constructor(report: UnfinishedRuns['report']) {
    this.report = report;
  }

  /** Collects the lines that `run` passes to its argument. They are kept if `run` throws. */
  async follow<T>(
    name: Omit<UnfinishedOutput, 'lines'>,
    run: (onLine: (line: LiveLine) => void) => Promise<T>,
  ): Promise<T> {
    const output = { ...name, lines: [] as LiveLine[] };
    const result = await run((line) => {
      const isNext = output.lines.at(-1)?.number === line.number - 1;
      output.lines = [...(isNext ? output.lines.slice(1 - MAX_LIVE_LINES) : []), line];
      this.runs.add(output);
      this.reportSoon();
    });
    if (this.runs.delete(output)) this.reportSoon();
    return result;
  }

  private reportSoon(): void {
    if (this.isDue) return;
    this.isDue = true;
    setTimeout(() => {
      this.isDue = false;
      this.report([...this.runs][0]);
    }, REPORT_MS);
  }
}
