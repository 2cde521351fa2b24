/** Changes that leave a program's behaviour alone, and so must not change a report's finding. */

interface Changes {
  /** The line after which a statement logs its arguments to a file and counts the call. */
  readonly after: RegExp;
  readonly log: string;
  readonly rename: readonly [from: string, to: string];
}

const toDisk = (env: string): string =>
  `${env}.disk.append('debug.log', JSON.stringify([...arguments]) + '\\n');`;

const CHANGES: Readonly<Record<string, Changes>> = {
  'raft-async.ts': {
    after: /private requestVote\(.*/,
    log: toDisk('this.env'),
    rename: ['persist', 'saveState'],
  },
  'kv-async.ts': {
    after: /private async put\(.*/,
    log: toDisk('this.env'),
    rename: ['table', 'store'],
  },
  'kvraft-async.ts': {
    after: /async submit\(.*/,
    log: toDisk('this.env'),
    rename: ['rows', 'cells'],
  },
  'shardkv-async.ts': {
    after: /constructor\(env: Env, host: ShardGroupHost.*/,
    log: "env.disk.append('debug.log', 'started\\n');",
    rename: ['own', 'mine'],
  },
  'orders/server-fixed.js': {
    after: /const key = .*/,
    log: "appendFileSync('access.log', `${key}\\n`);",
    rename: ['writes', 'known'],
  },
  'deposits.ts': { after: /deposit\(\{.*/, log: toDisk('env'), rename: ['last', 'seen'] },
  'token-ring.scenario.ts': {
    after: /take\(hops.*/,
    log: toDisk('env'),
    rename: ['become', 'change'],
  },
  'systems/paxos.ts': {
    after: /private vote\(.*/,
    log: toDisk('this.env'),
    rename: ['ballot', 'proposal'],
  },
  'systems/chain-replication.ts': {
    after: /private update\(.*/,
    log: toDisk('this.member.env'),
    rename: ['propagate', 'forward'],
  },
  'raft1/raft.go': { after: /\) Apply\(.*/, log: 'println("apply");', rename: ['last', 'newest'] },
  'kvsrv1/server.go': { after: /\) Put\(.*/, log: 'println("put");', rename: ['at', 'lookUp'] },
};

/** Adds a log file and a counter, and renames an identifier. Lines keep their numbers. */
export function withHarmlessChanges(file: string, source: string): string {
  const { after, log, rename } = CHANGES[file]!;
  const changed = source.replace(after, (line) => `${line} ${log} counters.calls++;`);
  if (changed === source) throw new Error(`${file} no longer has a line that matches ${after}`);
  const renamed = changed.replaceAll(new RegExp(`\\b${rename[0]}\\b`, 'g'), rename[1]);
  const imports = log.includes('appendFileSync') ? "import { appendFileSync } from 'node:fs';" : '';
  return file.endsWith('.go')
    ? `${renamed}\nvar counters struct{ calls int }\n`
    : `${imports} const counters = { calls: 0 }; ${renamed}`;
}

/** Returns a report of the changed program with the identifier's original name. */
export function withOriginalName(file: string, report: string): string {
  const [from, to] = CHANGES[file]!.rename;
  return report.replaceAll(new RegExp(`\\b${to}\\b`, 'g'), from);
}
