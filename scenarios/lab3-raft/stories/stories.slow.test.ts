import { expect, test } from 'vitest';
import {
  withBug,
  type Implementation,
} from '../../../framework/definitions/define/implementation.ts';
import { storyOutcome, type Story } from '../../../framework/pack/story.ts';
import { makePlan } from '../../../framework/harness/run/make-plan.ts';
import { nodeHost } from '../../../framework/harness/run/node-host.ts';
import { runPlan } from '../../../framework/harness/run/run-plan.ts';
import { makeRaft, type MakeRaft } from '../../../raft/index.ts';
import { lab3Bugs } from '../bugs/bugs.ts';
import { raftStories } from './stories.ts';

async function outcomeOf(story: Story, implementation: Implementation): Promise<string> {
  const plan = makePlan(story.scenario, '1');
  const { result } = await runPlan(story.scenario, plan, { host: nodeHost(), implementation });
  return storyOutcome(story, result).kind;
}

const storyNamed = (name: string): Story =>
  raftStories.find(({ scenario }) => scenario.name === `raft/story-${name}`)!;

test.each(raftStories)('the reference implementation holds in "$title"', async (story) => {
  expect(await outcomeOf(story, withBug(undefined))).toBe('held');
});

test.each([
  ['split-vote', 'R3'],
  ['stale-candidate', 'R11'],
  ['log-repair', 'R21'],
  ['figure-8', 'R13'],
  ['votes-are-kept', 'R2'],
])('the story %s fails with bug %s', async (name, id) => {
  const bug = lab3Bugs.find((one) => one.id === id)!;
  expect(await outcomeOf(storyNamed(name), withBug(bug))).toBe('failed');
});

test('a Raft that ignores snapshots cannot be put into the snapshot story', async () => {
  const lazy: MakeRaft = (...args) => Object.assign(makeRaft(...args), { snapshot() {} });
  const implementation = { name: 'lazy', evaluate: () => ({ makeRaft: lazy }) };
  expect(await outcomeOf(storyNamed('snapshot'), implementation)).toBe('not set up');
});
