import type { ScriptedTest } from '../scripted.ts';
import { moveTwice } from './late-requests.ts';

export const repeatedRequests: ScriptedTest = {
  name: 'shardkv/repeated-requests',
  description: 'all that a controller asked groups for arrives again when keys have been put since',
  // Use `lan`, because the lab's network profiles never duplicate messages.
  profile: 'lan',
  script: (run) => moveTwice(run, false),
};
