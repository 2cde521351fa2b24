import type { ScriptedTest } from '../scripted.ts';

/**
 * Replays the paper's Figure 8 step by step. The course's test reaches that state only by chance.
 */
export const figure8ByHand: ScriptedTest = {
  name: 'raft/figure-8-by-hand',
  description:
    'Figure 8: an entry from an older term is stored on a majority and is still overwritten',
  servers: 5,
  atLeast: { leaders: 4, truncations: 2 },
  async script(official, cluster, t) {
    const { size } = cluster;
    await official.agree();
    // (a) S1 is leader and replicates a command to S2 only.
    const s1 = await official.checkOneLeader();
    const place = (offset: number): number => (s1 + offset) % size;
    const s2 = place(1);
    const rest = [2, 3, 4].map(place);
    for (const i of rest) cluster.disconnect(i);
    await cluster.start(s1, official.command());
    await t.sleep(200);
    // (b) S1 is cut off. S3 and S4 elect S5, which accepts a command that no other server receives.
    for (const i of [s1, s2]) cluster.disconnect(i);
    for (const i of rest) cluster.connect(i);
    const s5 = await official.checkOneLeader();
    const [s3, s4] = rest.filter((i) => i !== s5);
    for (const i of [s3!, s4!, s5]) cluster.disconnect(i);
    await cluster.start(s5, official.command());
    // (c) S5 is cut off. S1 (or S2, which has the same log) is elected and replicates the first
    // command to S3. The command is now on a majority, but it is not committed.
    for (const i of [s1, s2, s3!]) cluster.connect(i);
    await official.checkOneLeader();
    await t.sleep(500);
    // (d) S1 is cut off. S3 and S4 elect S5, which overwrites the first command with its own.
    for (const i of [s1, s2]) cluster.disconnect(i);
    for (const i of [s4!, s5]) cluster.connect(i);
    await official.agree(3);
    for (const i of [s1, s2]) cluster.connect(i);
    await official.agree();
  },
};
