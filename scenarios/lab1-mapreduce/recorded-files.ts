import type { Files } from '../../mapreduce/index.ts';
import { pack, type Env } from '../../sim/index.ts';
import type { Tester } from '../../harness/define/tester.ts';

type Recorder = Pick<Tester<unknown, unknown>, 'count' | 'expect' | 'probe' | 'record'>;

/** Returns a file's length and hash, which represent its content in the recorded history. */
export function fingerprintOf(content: string): string {
  return `${content.length}:${(pack(content).hash >>> 0).toString(16)}`;
}

/**
 * Wraps `files` so that committing an output file is recorded in the history, as a write to a
 * write-once register. Writing directly to an output file fails the run.
 * @param outputs the names of the output files
 */
export function recordedFiles(
  t: Recorder,
  env: Env,
  files: Files,
  outputs: ReadonlySet<string>,
): Files {
  const written = new Map<string, string>();
  return {
    read: (name) => files.read(name),
    async write(name, content) {
      t.expect('an output file appears only through commit', !outputs.has(name), () => ({
        kind: 'an output file is written in place',
        subject: { node: env.id, file: name },
        message: `${env.id} wrote ${name} in place, so a crash or a second attempt could change it`,
      }));
      if (!outputs.has(name)) written.set(name, fingerprintOf(content));
      await files.write(name, content);
    },
    async commit(from, to) {
      if (!outputs.has(to)) return await files.commit(from, to);
      const value = written.get(from) ?? 'nothing';
      const isFirst = await t.record(
        env,
        { op: 'write', key: to, value },
        () => files.commit(from, to),
        (ok) => ({ ok }),
      );
      t.count(isFirst ? 'outputs' : 'outputs refused');
      if (!isFirst) t.probe('an output was refused');
      return isFirst;
    },
  };
}

/** Reads an output and records the read in the history. */
export async function readOutput(
  t: Recorder,
  client: { readonly id: string },
  files: Files,
  name: string,
): Promise<void> {
  await t.record(
    client,
    { op: 'read', key: name },
    () => files.read(name),
    (content) => ({ value: content === undefined ? null : fingerprintOf(content) }),
  );
}
