/** Finds the loops of Go files with Go's own parser, which loopfinder/ runs. */
import { execFileSync } from 'node:child_process';
import type { Loop } from './loops.ts';
import { buildTool, toolEnvironment, type ToolBuild } from './node-tool.ts';

/** Lists the loops of each of some files. A file with a syntax error has none. */
export type LoopFinder = (sources: readonly string[]) => Loop[][];

export async function loadLoopFinder(build: ToolBuild): Promise<LoopFinder> {
  const program = await buildTool('tools/go/build/loopfinder', "Go's parser", build);
  return (sources) => {
    const input = sources.map((source) => source.replaceAll('\0', '#')).join('\0');
    const output = execFileSync(program, { input, env: toolEnvironment(), maxBuffer: Infinity });
    const lines = String(output).split('\n');
    return sources.map((source, i) => {
      // Go counts bytes, but a string is indexed by UTF-16 code units.
      const bytes = Buffer.from(source);
      const indexOf = (offset: number): number =>
        bytes.length === source.length ? offset : bytes.toString('utf8', 0, offset).length;
      return (JSON.parse(lines[i]!) as Loop[]).map(({ start, bodyStart, kind }) => ({
        start: indexOf(start),
        bodyStart: indexOf(bodyStart),
        kind,
      }));
    });
  };
}
