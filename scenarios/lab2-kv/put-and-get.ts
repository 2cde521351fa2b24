import type { KvClerk, Version } from '../../kvsrv/index.ts';
import { hasCourseRules } from '../../framework/definitions/define/params.ts';
import type { Tester } from '../../framework/definitions/define/tester.ts';

/**
 * Returns the step that the concurrent clients of the course's tests repeat: put a new value with
 * the last version that this client saw, and get the key. With `rules=course`, the step ends only
 * after a put that was not rejected.
 * @param id the client's name, which makes its values unique
 */
export function putAndGet(
  t: Pick<Tester<unknown, unknown>, 'params' | 'expect'>,
  id: string,
  clerk: KvClerk,
): (key: string) => Promise<void> {
  const versions = new Map<string, Version>();
  let puts = 0;
  return async (key) => {
    for (;;) {
      const outcome = await clerk.put(key, `${id}.${puts++}`, versions.get(key) ?? 0);
      const { version, err } = await clerk.get(key);
      versions.set(key, version);
      if (!hasCourseRules(t.params)) return;
      // The course's model of linearizability ignores the error of a get, but its clients do not.
      t.expect('get returns the result that the contract specifies', err === 'OK', () => ({
        kind: `a get after a put returned "${err}"`,
        subject: { node: id, key },
        message: `${id} put "${key}", and its next get of that key returned ${err}; expected OK`,
      }));
      if (outcome !== 'ErrVersion') return;
    }
  };
}
