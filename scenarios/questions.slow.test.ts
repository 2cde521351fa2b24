/** Checks that the commands in docs/questions.md have the outcomes that the document states. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { packs } from './catalogue.ts';
import { Registry } from '../framework/pack/registry.ts';
import type { RunResult } from '../framework/definitions/judge/result.ts';
import { userModules } from './node-catalogue.ts';
import { Fixture } from '../framework/loader/load/node-fixture.ts';

const text = readFileSync(new URL('../docs/questions.md', import.meta.url), 'utf8');
const registry = new Registry(packs);

interface Line {
  readonly command: string;
  readonly scenario: string;
  readonly bug: string | undefined;
  readonly seed: string;
  readonly params: Record<string, boolean>;
  /** The expected outcome, from the comment after the command. */
  readonly end: string;
}

/** The `run` and `sweep` commands in the document. */
const lines = text.split('\n').flatMap((line): Line[] => {
  const found = /^(npx faultlab (?:run|sweep) (\S+).*?)(?: {2}# (.+))?$/.exec(line);
  if (found === null) return [];
  const [, command = '', scenario = '', end = ''] = found;
  const option = (name: string): string | undefined =>
    new RegExp(`--${name} (\\S+)`).exec(command)?.[1];
  const [param, value] = option('set')?.split('=') ?? [];
  const params = param === undefined ? {} : { [param]: value === 'true' };
  const [bug, seed = '1'] = [option('bug'), option('seed')];
  return [{ command, scenario, bug, seed, params, end }];
});

describe('docs/questions.md', () => {
  test('names only scenarios and bugs that exist', () => {
    for (const { scenario, bug } of lines) {
      expect(() => registry.scenario(scenario)).not.toThrow();
      if (bug !== undefined) expect(() => registry.bug(bug)).not.toThrow();
    }
  });

  const runs = lines.filter(({ command }) => command.startsWith('npx faultlab run'));

  test('has a run for nearly every question', () => {
    expect(runs.length).toBeGreaterThan(25);
    expect(runs.every(({ end }) => end !== '')).toBe(true);
  });

  const resultOf = async ({ scenario, bug, seed, params }: Line): Promise<RunResult> => {
    const spec = { scenario, overrides: { params }, bug };
    const fixture = await Fixture.open(registry, spec, userModules);
    return (await fixture.run({ from: { seed }, isTraced: false })).result;
  };

  const plans = new Map(
    lines
      .filter(({ bug }) => bug !== undefined)
      .map((line) => [`${line.scenario} ${line.seed} ${JSON.stringify(line.params)}`, line]),
  );
  test.each([...plans])('the correct code passes %s', async (_name, line) => {
    expect(await resultOf({ ...line, bug: undefined })).toMatchObject({ verdict: 'pass' });
  });

  test.each(runs.map((run) => [`${run.command} -> ${run.end}`, run] as const))(
    '%s',
    async (_name, line) => {
      const { end } = line;
      const result = await resultOf(line);
      const passes = /^pass(?:, (\d+) (.+))?$/.exec(end);
      if (passes === null) return expect(result.reason ?? 'no failure').toContain(end);
      expect([result.verdict, result.reason]).toEqual(['pass', undefined]);
      const [, count, what = ''] = passes;
      if (count !== undefined) expect(result.activity[what]).toBe(Number(count));
    },
  );
});
