/** A fault has the same effect on a client, whether a command, an option or a method starts it. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, test } from 'vitest';
import { withTempFolder } from '../bench/measure.ts';
import { run } from '../../cli/testing/built-command.ts';
import type { HistoryLine } from '../../framework/definitions/define/history.ts';
import { withCluster, type LabClusters } from '../testing/labs.ts';

type Lab = Exclude<keyof LabClusters, 'kvsrv'>;
type Kind = 'crash' | 'partition' | 'latency' | 'loss';

/** The client `c0`, or the job, is served or blocked, or needs this many one-way delays. */
type Effect = 'served' | 'blocked' | number;

const [FROM_MS, UNTIL_MS, DELAY_MS] = [1500, 12_000, 20];

const EFFECTS: readonly (readonly [Lab, Kind, string, Effect])[] = [
  ['mapreduce', 'crash', 'majority', 'served'],
  ['mapreduce', 'partition', 'all', 'blocked'],
  ['kv', 'latency', `${DELAY_MS}ms`, 2],
  ['kv', 'loss', '100%', 'blocked'],
  ['kv', 'partition', 'server', 'blocked'],
  ['raft', 'crash', 'leader,minority', 'served'],
  ['raft', 'crash', 'leader,follower', 'blocked'],
  ['raft', 'partition', 'leader,follower', 'served'],
  ['kvraft', 'latency', `${DELAY_MS}ms`, 4],
  ['kvraft', 'partition', 'leader', 'served'],
  ['kvraft', 'partition', 'leader,c0', 'blocked'],
  ['shardkv', 'crash', 'g1', 'blocked'],
  ['shardkv', 'crash', 'g1.leader,g2', 'served'],
];

/** Classifies the times of the calls that started and returned while the fault lasted. */
function effectOf(kind: Kind, callsMs: readonly number[]): Effect {
  if (callsMs.length === 0) return 'blocked';
  return kind === 'latency' ? Math.round(Math.min(...callsMs) / DELAY_MS) : 'served';
}

/** Each lab has three servers and one client. In lab 5, the first group owns all shards. */
const SIZES: Readonly<Record<Lab, string>> = {
  mapreduce: '--servers 3 --set files=24',
  kv: '--clients 1 --rate 2',
  raft: '--clients 1 --rate 2 --servers 3',
  kvraft: '--clients 1 --rate 2 --servers 3',
  shardkv: `--clients 1 --rate 2 --set groups=2 --join g2@${UNTIL_MS}ms`,
};

function viaCommand(lab: Lab, option: string): Promise<number[]> {
  return withTempFolder(async (cwd) => {
    expect(await run(`run ${lab} ${SIZES[lab]} ${option}`, { cwd })).toMatchObject({ code: 0 });
    const text = readFileSync(path.join(cwd, '.faultlab/latest/history.jsonl'), 'utf8');
    const lines = text
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as HistoryLine);
    return lines
      .filter(({ status, invokedUs }) => status === 'ok' && invokedUs > 1000 * FROM_MS)
      .filter(({ completedUs }) => completedUs! < 1000 * UNTIL_MS)
      .map(({ invokedUs, completedUs }) => (completedUs! - invokedUs) / 1000);
  });
}

function operate(cluster: LabClusters[Lab]): Promise<unknown> {
  if ('run' in cluster) return cluster.run(['a b']);
  return 'submit' in cluster ? cluster.submit('x') : cluster.clients[0]!.get('k');
}

function viaCluster(
  lab: Lab,
  options: object,
  inject: (cluster: LabClusters[Lab]) => unknown = () => {},
): Promise<number[]> {
  return withCluster(
    lab,
    { ...(lab.includes('kv') && { clients: 1 }), ...options },
    async (cluster) => {
      if (lab !== 'mapreduce') await operate(cluster);
      await cluster.sleep(FROM_MS + 1 - cluster.now());
      inject(cluster);
      const served = operate(cluster).then(() => [cluster.now() - FROM_MS]);
      return await Promise.race([served, cluster.sleep(5000).then(() => [])]);
    },
  );
}

describe.for(EFFECTS)('%s with %s %s', ([lab, kind, value, effect]) => {
  const fault = `${value}@${FROM_MS}ms..${UNTIL_MS}ms`;

  test('as an option of the command', async () => {
    expect(effectOf(kind, await viaCommand(lab, `--${kind} ${fault}`))).toBe(effect);
  });

  test('as an option of withCluster', async () => {
    expect(effectOf(kind, await viaCluster(lab, { [kind]: fault }))).toBe(effect);
  });

  test('as a method of the cluster', async () => {
    const callsMs = await viaCluster(lab, {}, (cluster) => {
      if (kind === 'latency') cluster.inject({ kind: 'delay', extraMs: [DELAY_MS, DELAY_MS] });
      else if (kind === 'loss') cluster.inject({ kind, ppm: 1_000_000 });
      else cluster[kind](value);
    });

    expect(effectOf(kind, callsMs)).toBe(effect);
  });
});
