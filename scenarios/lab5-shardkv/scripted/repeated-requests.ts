import type { ScriptedTest } from '../scripted.ts';
import { moveTwice } from './late-requests.ts';

export const repeatedRequests: ScriptedTest = {
  name: 'shardkv/repeated-requests',
  description:
    "duplicates of the controller's requests arrive after clients have overwritten the moved " +
    'keys',
  // Use the `lan` network profile, because the lab's profiles never duplicate messages.
  profile: 'lan',
  script: (run) => moveTwice(run, false),
};
