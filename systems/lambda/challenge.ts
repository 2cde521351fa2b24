import type { Challenge } from '../../framework/authoring/index.ts';
import { completeImages } from './invariants.ts';
import { runOf } from './lesson-runs.ts';
import { publish } from './workload.ts';

export const challenge: Challenge = {
  title: 'Publish an image without its chunks',
  text:
    'The origin stores chunks in generations called roots, and starts a new root every 400 ms. ' +
    'This buggy publisher never uploads a chunk twice, even if the root has changed. Make it ' +
    "save a manifest in a root that lacks the image's chunks.",
  run: runOf(publish(0)),
  bug: 'LB2',
  goal: { check: completeImages.name },
  maxMoves: 3,
  hints: [
    'The chunks must go to root 1, and the manifest to root 2.',
    'Step until the uploads are in flight. Then pause the publisher until the origin has started ' +
      'a new root.',
  ],
  milestones: [
    {
      text: 'The origin starts a new root before it gets the manifest',
      isReached: ({ messages }) =>
        messages.some(
          ({ type, content }) =>
            type === 'saveManifest.reply' && !(content as { isSaved: boolean }).isSaved,
        ),
    },
    {
      text: 'The publisher sends the manifest to a root to which it has uploaded nothing',
      isReached({ messages }) {
        const rootsOf = (kind: string): number[] =>
          messages
            .filter(({ type }) => type === kind)
            .map(({ content }) => (content as { root: number }).root);
        return rootsOf('saveManifest').some((root) => !rootsOf('upload').includes(root));
      },
    },
  ],
  diff: {
    file: 'systems/lambda/publisher.ts',
    correct: '[...new Set(names)]',
    buggy: '[...new Set(names)].filter((name) => !this.uploaded.has(name))',
  },
  solution: [
    { do: 'pause', node: 'publisher', atMs: 2.2 },
    { do: 'resume', node: 'publisher', atMs: 450 },
  ],
  debrief:
    'The chunks are in root 1, but the manifest is in root 2. No manifest in root 1 refers to ' +
    'the chunks, so they will be deleted with that root. A correct publisher uploads them again ' +
    'to the new root.',
};
