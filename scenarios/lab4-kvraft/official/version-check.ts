import type { Env } from '../../../sim/index.ts';
import type { KvClerk, ReplicatedKvLayers } from '../../../kvsrv/index.ts';
import type { HistoryLine } from '../../../harness/define/history.ts';
import type { Tester } from '../../../harness/define/tester.ts';
import { hasCourseRules } from '../../../harness/define/rules-field.ts';
import { keysOf, readBack } from '../../../harness/workload/keyed.ts';
import { addRecordedClerk, type KvReplicas } from '../cluster.ts';

/** How many puts of a key were answered OK, and ErrMaybe. */
interface Puts {
  ok: number;
  maybe: number;
}

/**
 * Read all keys, by a client of its own. The version of a key counts the puts that were carried
 * out: all that said OK, and those among the ErrMaybe that were.
 * @param isQuiet nothing went wrong, so that every put is known
 */
export async function checkVersions(
  t: Tester<unknown, ReplicatedKvLayers>,
  replicas: KvReplicas,
  { round, isQuiet }: { readonly round: number; readonly isQuiet: boolean },
): Promise<void> {
  const keys = keysOf(t.history.lines);
  const makeClerk = (env: Env): KvClerk => addRecordedClerk(t, env, replicas.ids);
  const answers = await readBack(t, keys, makeClerk, `reader.${round}`);
  const puts = putsOf(t.history.lines);
  for (const [key, { ok, maybe }] of puts) {
    const { version } = answers.get(key)!;
    const most = isQuiet ? ok : ok + maybe;
    // If anything has gone wrong, the course asks only for the upper bound.
    const least = isQuiet || !hasCourseRules(t.params) ? ok : 0;
    t.expect('the version counts the puts', version >= least && version <= most, () => {
      const said = `${ok} puts said OK and ${maybe} ErrMaybe`;
      return `key "${key}" has version ${version}, and ${said}`;
    });
  }
}

function putsOf(history: readonly HistoryLine[]): Map<string, Puts> {
  const byKey = new Map<string, Puts>();
  for (const { input, output } of history) {
    const { op, key } = input as { readonly op: string; readonly key: string };
    if (op !== 'put') continue;
    const puts = byKey.get(key) ?? { ok: 0, maybe: 0 };
    byKey.set(key, puts);
    const { err } = output as { readonly err: string };
    if (err === 'OK') puts.ok++;
    if (err === 'ErrMaybe') puts.maybe++;
  }
  return byKey;
}
