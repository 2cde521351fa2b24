/** The examples at the top of each command's help, as pairs of arguments and explanation. */
const EXAMPLES: Readonly<Record<string, readonly (readonly [string, string])[]>> = {
  run: [
    ['run raft', 'run a lab under a mix of faults'],
    ['run kvraft --servers 7 --time 60s --loss 10%', 'choose the size, time and faults'],
    ['run raft --crash leader@2s..4s', 'crash the leader, and restart it'],
    [
      'run mapreduce --input books --out counts',
      'count words; docs/experiments.md shows how to run your own job',
    ],
    ['run TestFigure8Unreliable3C --seed 7', 'run an official test'],
    ['run kv --impl my-kv.ts', 'test your own server'],
    ['run paxos --loss 0', 'run a system without any fault'],
  ],
  sweep: [
    ['sweep raft --impl .', "hunt for bugs with a lab's chaos and its graded tests"],
    ['sweep kvraft --vary servers=3,5,7', 'compare three sizes of a cluster'],
    ['sweep raft --partition random', 'run an experiment with seeds 1 to 100'],
    ['sweep kv/chaos lock/chaos --duration 60s', 'run each scenario for one minute'],
    ['sweep kv/chaos --impl my-kv.ts --fresh', 'test your server with new random seeds'],
    [`sweep 'raft/*' --count 9999 --resume`, 'continue an interrupted sweep'],
    ['sweep raft/chaos-5 --count 9999 --shard 2/8', 'run part 2 of 8 (see "report merge")'],
    ['sweep kv/chaos --bail --reporter html=page.html', 'stop at a failure and write a report'],
  ],
  explore: [
    ['explore raft/quiet', 'deliver, delay or drop each of the first five messages'],
    ['explore raft/quiet --crash --bug R2', 'also crash one server at every possible step'],
  ],
  suite: [
    ['suite --lab 3', 'run all official Raft tests'],
    ['suite --lab 3C --impl my-raft.ts --count 20', 'test your Raft with 20 seeds per test'],
  ],
  replay: [
    ['replay', 'print the failure or the trace of the last run'],
    ['replay --step', 'step forwards and backwards, and try other faults'],
    ['replay --debug', 'stop a debugger in your code, at the failure'],
    ['replay kv/chaos --seed 7 --why 120', 'show the events that caused event 120'],
    ['replay --node s0 --until 800', 'show what s0 holds after 800 ms'],
  ],
  play: [
    ['play', 'crash and partition a Raft cluster in the browser'],
    ['play spanner', 'start with another system'],
    ['play --impl ~/labs', 'play your own solution; the run repeats when you save a file'],
    ['play --out playground.html', 'save the playground as one file that works offline'],
  ],
  view: [
    ['view', 'show the last run'],
    ['view raft/chaos-5 --seed 7', 'write and open .faultlab/raft/chaos-5/7/page.html'],
    ['view plan.json --out run.html', 'show a saved plan or regression'],
    ['view raft/late-votes --bug R9', 'see how a bug leads to two leaders in one term'],
  ],
  shrink: [
    ['shrink', 'find the smallest plan that fails like the last run'],
    ['shrink lock/chaos --seed 5 --bug LK1 --save', 'also save the result as a regression test'],
  ],
  diff: [
    ['diff .faultlab/latest', 'compare the saved run with a new run of the current code'],
    ['diff kv/chaos --seed 1 --impl my-kv.ts', 'compare the reference implementation with yours'],
    ['diff kv/chaos --seed 1 --seed 2', 'compare two seeds'],
    ['diff before.json after.json', 'compare two plans or saved runs'],
    ['diff .faultlab/kv/chaos/sweep.jsonl', 'list the seeds whose result changed since the sweep'],
  ],
  check: [
    ['check history.jsonl', 'check a history of a versioned key/value store'],
    ['check history.jsonl.gz --model register', 'check a compressed history of registers'],
    ['check history.jsonl --html page.html', 'also write an interactive page'],
    ['check - --format jepsen --model cas-register < etcd.log', 'check a Jepsen log'],
  ],
  figure: [
    ['figure chain-replication/4', "measure every curve and compare with the paper's values"],
    ['figure chain-replication/4 --runs 10 --svg four.svg', 'average 10 runs and write an SVG'],
  ],
  matrix: [
    ['bugs matrix R13', 'measure how many seeds it takes to catch bug R13'],
    ['bugs matrix --lab 2 --official', 'also see which bugs the official tests catch'],
    ['bugs matrix --lab 3 --scenario raft/chaos-5 --no-view', 'use black-box checks only'],
  ],
  verify: [
    ['verify raft/chaos-5 --seed 7', 'run the seed in five different ways and compare the runs'],
  ],
  grade: [
    ['grade --impl my-raft.ts --lab 3A', 'grade leader election and explain each failure'],
    ['grade my-kv.ts --count 3', 'get a quick result with three seeds per test'],
    [
      `grade 'class/*' --lab 3 --csv grades.csv`,
      'grade a class, with one row and one report per solution',
    ],
  ],
  test: [
    ['test ~/6.5840 --lab raft1', 'run all tests of Raft once'],
    ['test ~/6.5840 --run Figure8 --count 200', 'look for a rare failure with 200 seeds'],
    ['test ~/6.5840 --run Figure8 --seed 57 --verbose', 'repeat one run and show what it prints'],
  ],
  init: [
    ['init labs my-labs', 'create all five labs, with skeletons and handouts'],
    ['init raft my-raft', 'create only the Raft lab'],
    ['init kv my-kv', 'create a skeleton of the key/value server and the lock'],
  ],
};

/** Names of the commands that have examples. */
export const exampleCommands: readonly string[] = Object.keys(EXAMPLES);

/** Returns the "Examples" section of a command's help, or undefined if it has none. */
export function examplesOf(command: string): string | undefined {
  const examples = EXAMPLES[command];
  if (examples === undefined) return undefined;
  const entries = examples.map(([line, purpose]) => `  faultlab ${line}\n      ${purpose}`);
  return ['Examples:', ...entries].join('\n');
}
