import type { ScriptedTest } from '../scripted.ts';
import { moveTwice } from './late-requests.ts';

export const repeatedRequests: ScriptedTest = {
  name: 'shardkv/repeated-requests',
  description: 'all controller requests to groups are redelivered after further puts',
  // Use `lan`, because the lab's network profiles never duplicate messages.
  profile: 'lan',
  script: (run) => moveTwice(run, false),
};
