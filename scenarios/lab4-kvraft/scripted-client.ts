import type { GetReply, KvClerk, ReplicatedKvLayers, Version } from '../../kvsrv/index.ts';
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
    return (await this.read(key)).value;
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

  /**
   * Puts `value` as the course's tests do, with one version after the other until a put succeeds.
   * Returns the key's new version.
   */
  async putFrom(key: string, value: string, version: Version): Promise<Version> {
    for (let next = version; ; next++) {
      const outcome = await this.ask((clerk) => clerk.put(key, value, next));
      if (outcome === 'OK') return next + 1;
      this.judge.expect('every put succeeds', outcome !== 'ErrNoKey', () => ({
        kind: `a put returned "${outcome}"`,
        subject: { node: this.id, key },
        message: `${this.id}'s put of "${key}" with version ${next} returned ${outcome}`,
      }));
    }
  }

  /** Asserts that a get of `key` returns `value`, and `version` if that is given. */
  async check(key: string, value: string, version?: Version): Promise<void> {
    const reply = await this.read(key);
    const got = reply.value;
    this.judge.expect('a get returns the value that was put', got === value, () => ({
      kind: `${this.id} put "${value}" to "${key}", and get answered "${got}"`,
      subject: { key, value: [value, got] },
      message: `${this.id}'s get of "${key}" returned "${got}", but the last put wrote "${value}"`,
    }));
    if (version === undefined) return;
    const isRight = reply.err === 'OK' && reply.version === version;
    this.judge.expect('the version counts the puts', isRight, () => ({
      kind: `a get returned ${reply.err} and version ${reply.version}, not version ${version}`,
      subject: { key },
      message:
        `${this.id}'s get of "${key}" returned ${reply.err} with version ${reply.version}; ` +
        `expected OK with version ${version}`,
    }));
  }

  private async read(key: string): Promise<GetReply> {
    const reply = await this.ask((clerk) => clerk.get(key));
    this.versions.set(key, reply.version);
    return reply;
  }
}
