/** The text below the options of `grade --help`. */
export const gradeHelp: string = `
Grading runs the course's official tests, and then Faultlab's own scenarios. For a Go solution,
the official tests are the test files in its folder, provided that Faultlab can run that edition of
the course on a virtual clock.

By default, a single Go solution gets a quick grade without a score: each official test runs once,
followed by about a minute of scenarios. To get a score, pass --count, --seeds, --duration, --csv
or --json. To get the quick grade as JSON, pass --json --quick.

A TypeScript solution always gets a score. The score is the percentage of tests that pass with
every seed, counted as follows:
  - An official test earns its point if it passes by the course's rules. If it fails one of
    Faultlab's stricter checks, it keeps the point, but the report says that a bug was found.
  - In Go, a check that comes from Faultlab's handouts costs no points in any test.
  - A lab's test earns a point only if the component that it tests is your own code.
  - For a system of the reading list, all checks of the events that it reports count as one test.
  - A system or a part of a lab that lacks its main idea earns at most half of its points.

If you grade several solutions at once, each gets a score and a report in .faultlab/grade.
A solution that cannot be run gets no score. For one solution, --reporter gradescope=FILE writes
the results in Gradescope's format.

For the labs in TypeScript, --watch shows your progress and the first failure on a single terminal
screen. To see the full report instead, add --reporter default.

Some of Faultlab's own scenarios run several times as many seeds as you select with --count or
--seeds. The scenarios for the systems of the reading list are among them. Faultlab's ports of the
longest official tests of labs 4 and 5 run a fifth as many.

The labs are mapreduce, kv, raft, kvraft and shardkv, or 1 to 5 in the course's current numbering.
The older names 2A to 2D also select the parts of Raft.

Exit codes: 0 all tests pass, 1 a test fails or a bug is found, 2 a result is inconclusive,
64 a solution cannot be loaded or compiled (and nothing else fails), 130 interrupted.`;
