import {
  CORRECT,
  type Lesson,
  type RunSpec,
  multipleChoice,
} from '../../framework/authoring/index.ts';
import { params, run } from './lesson-runs.ts';

const PAGES = 'Pages';
const panels = [PAGES];

const withProgram = (program: string): Partial<RunSpec> => ({
  params: { ...params, program, width: 2, workers: 2, cores: 1 },
});

export const partitioners: Lesson = {
  name: 'partitioners',
  title: 'When does a join need the network?',
  source: 'Spark §3.2.2, §4',
  text:
    "PageRank ranks web pages in rounds. Each round pairs every page's links with its current " +
    'rank, which is called a join, and lets the page vote for the pages that it links to. A join ' +
    'needs both records of a page on one worker, and moving all the links there is expensive.',
  run: { ...run, ...withProgram('pagerank-plain') },
  names: {
    c0: 'Ann',
    'pagerank-plain': 'PageRank',
    'pagerank-partitioned': 'PageRank',
    map1: 'votes1',
    map2: 'votes2',
    'join1-in0': 'moved links',
    'join2-in0': 'moved links',
    'join1-in1': 'moved ranks',
  },
  steps: [
    {
      name: 'cast',
      act: 'Read the links',
      panels,
      cast: [
        { nodes: ['driver'], text: "Runs Ann's program, and splits each step into tasks." },
        {
          nodes: ['w0', 'w1'],
          text: 'Workers. Each holds one part, or partition, of every dataset.',
        },
        { nodes: ['c0'], text: 'A user, who runs two rounds of PageRank.' },
      ],
      windowMs: [0, 62.4],
      say:
        'The workers read a file with the links of six pages, P1 to P6, and keep it in memory. ' +
        'Which worker holds a page depends only on its position in the file.',
      highlight: [{ message: 'task' }],
    },
    {
      name: 'unordered',
      act: 'Join the links as they were read',
      panels,
      setup:
        'In a shuffle, every worker sends each record to the partition that a hash of its page ' +
        'selects. Records of the same page then meet.',
      ask: multipleChoice('The links are in memory. How often are they shuffled in two rounds?', {
        Never: "Being in memory does not put a page's links on the same worker as its rank.",
        Once: 'What stays in memory is the unordered file, and not the result of its shuffle.',
        Twice: CORRECT,
      }),
      windowMs: [0, 400],
      say:
        'Spark does not know which partition of the file has a given page, so each join shuffles ' +
        'all links again. With ten rounds, the largest dataset would cross the network ten times.',
      highlight: [
        { message: 'fetch.reply' },
        { panel: PAGES, note: 'links and ranks are on different workers' },
      ],
    },
    {
      name: 'partition-by',
      act: 'Partition the links first',
      panels,
      change: withProgram('pagerank-partitioned'),
      setup:
        'Ann adds one call, partitionBy, which shuffles the links by page before they are kept ' +
        'in memory. Spark remembers the rule that placed them: their partitioner. The ranks get ' +
        'the same one.',
      ask: multipleChoice('What crosses the network in each round now?', {
        'Only the votes': CORRECT,
        'The links and the votes':
          'Links and ranks are placed by the same rule, so they are already together.',
        'Nothing at all': 'A page votes for other pages, which may be on another worker.',
      }),
      windowMs: [0, 400],
      say:
        'Both inputs of the join have the same partitioner, so each of its partitions needs just ' +
        'one partition of each. Spark derives this by itself, and skips the shuffle.',
      highlight: [
        { message: 'fetch.reply', note: 'votes' },
        { panel: PAGES, note: 'shuffled once, and then always next to their ranks' },
      ],
    },
    {
      name: 'map',
      act: 'Assume that the votes stay partitioned too',
      panels,
      change: { ...withProgram('pagerank-partitioned'), bug: 'SK10' },
      setup:
        'Could Spark skip the remaining shuffle as well? Suppose that it assumes that the result ' +
        'of a map, here the votes, keeps the partitioner of its input.',
      ask: multipleChoice('What happens to the ranks?', {
        'They are right, and arrive sooner':
          'A vote belongs to the page that receives it, which is often in another partition.',
        'They are wrong': CORRECT,
        'The job stops with an error':
          "No task can tell that some of a page's votes are on another worker.",
      }),
      windowMs: [0, 400],
      say:
        "Each worker adds up only the votes that it cast itself. A map may change a record's " +
        'key, so real Spark forgets the partitioner after it. Operations that cannot change ' +
        'keys, such as mapValues, keep it.',
      highlight: [
        {
          panel: PAGES,
          note: "each worker misses the other's votes",
        },
      ],
      reason: 'a sequential run returns',
      violation: 'The ranks differ from those that a single machine computes.',
    },
  ],
};
