import type { Files } from '../../mapreduce/index.ts';
import { pack, type Env } from '../../sim/index.ts';
import type { Tester } from '../../framework/definitions/define/tester.ts';

type Recorder = Pick<Tester<unknown, unknown>, 'count' | 'expect' | 'probe' | 'record'>;

/** Returns a file's length and hash, which represent its content in the recorded history. */
export function fingerprintOf(content: string): string {
  return `${content.length}:${(pack(content).hash >>> 0).toString(16)}`;
}

/**
 * Wraps `files` so that committing an output file is recorded in the history, as a write to a
 * write-once register. Writing directly to an output file fails the run.
 * @param outputs the names of the output files
 * @param contentOf returns the content of a file that another node may have written
 */
export function recordedFiles(
  t: Recorder,
  env: Env,
  files: Files,
  outputs: ReadonlySet<string>,
  contentOf: (name: string) => string | undefined,
): Files {
  /** The clients in the history whose commit is in progress. A worker may run several tasks. */
  const busy = new Set<string>();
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
      const content = written.has(from) ? undefined : contentOf(from);
      const value =
        content === undefined ? (written.get(from) ?? 'nothing') : fingerprintOf(content);
      const client = { id: env.id, incarnation: env.incarnation };
      for (let task = 2; busy.has(client.id); task++) client.id = `${env.id} (task ${task})`;
      busy.add(client.id);
      const isFirst = await t.record(
        client,
        { op: 'write', key: to, value },
        () => files.commit(from, to),
        (ok) => ({ ok }),
      );
      busy.delete(client.id);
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
