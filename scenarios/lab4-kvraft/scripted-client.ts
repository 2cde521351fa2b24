import type { KvClerk, ReplicatedKvLayers, Version } from '../../kvsrv/index.ts';
import type { Tester } from '../../framework/definitions/define/tester.ts';
import { ScriptedNode } from '../../framework/authoring/workload/scripted-node.ts';
import { addRecordedClerk } from './cluster.ts';

/** A client whose operations are issued one at a time by a test script. */
export class ScriptedClient extends ScriptedNode<KvClerk> {
  private readonly judge: Pick<Tester<unknown, unknown>, 'expect'>;
  /** Versions of keys, as this client last saw them. */
  private readonly versions = new Map<string, Version>();

  /** @param servers ids of all servers */
  constructor(t: Tester<unknown, ReplicatedKvLayers>, id: string, servers: readonly string[]) {
    super(t, id, (env) => addRecordedClerk(t, env, servers));
    this.judge = t;
  }

  /** Returns the value of a key and remembers its version. */
  async get(key: string): Promise<string> {
    const reply = await this.ask((clerk) => clerk.get(key));
    this.versions.set(key, reply.version);
    return reply.value;
  }

  /** Puts a value at the version last seen, and returns the clerk's result. */
  async put(key: string, value: string): Promise<string> {
    const version = this.versions.get(key) ?? 0;
    const outcome = await this.ask((clerk) => clerk.put(key, value, version));
    if (outcome === 'OK') this.versions.set(key, version + 1);
    return outcome;
  }

  /** Retries a put with refreshed versions until the key holds `value`. */
  async putAtLeastOnce(key: string, value: string): Promise<void> {
    while ((await this.put(key, value)) !== 'OK') {
      if ((await this.get(key)) === value) return;
    }
  }

  /** Asserts that a get of `key` returns `value`. */
  async check(key: string, value: string): Promise<void> {
    const got = await this.get(key);
    this.judge.expect('a get returns the value that was put', got === value, () => ({
      kind: `${this.id} put "${value}" to "${key}", and get answered "${got}"`,
      subject: { key, value: [value, got] },
      message: `${this.id}'s get of "${key}" returned "${got}", but the last put wrote "${value}"`,
    }));
  }
}
