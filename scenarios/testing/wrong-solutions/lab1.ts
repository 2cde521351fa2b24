import type { WrongEdits } from './wrong-solution.ts';

export const lab1Edits: WrongEdits = {
  file: 'examples/mapreduce-async.ts',
  edits: [
    {
      rule: 'rule 1 of lab 1',
      bug: 'a reduce task without keys writes no file',
      changes: [
        [
          '    await host.files.commit(temporary, `mr-out-${task}`);',
          "    if (output !== '') await host.files.commit(temporary, `mr-out-${task}`);",
        ],
      ],
      shows: ['mapreduce/any-duration', 1],
      cites: 'rule 8 of lab 1',
    },
    {
      rule: 'rule 2 of lab 1',
      bug: 'a map task does not wait for fsync',
      changes: [
        ['await env.disk.fsync(file);', 'void env.disk.fsync(file);'],
        [
          '        const { key, value } = JSON.parse(line) as KeyValue;',
          `        if (!line.endsWith('}')) continue;
        const { key, value } = JSON.parse(line) as KeyValue;`,
        ],
      ],
      shows: ['mapreduce/unsynced-shared', 1],
    },
    {
      rule: 'rule 3 of lab 1',
      bug: 'keys end at their first space',
      changes: [
        [
          'const { key, value } = JSON.parse(line) as KeyValue;',
          `const { key: whole, value } = JSON.parse(line);
const key = whole.split(' ')[0];`,
        ],
      ],
      shows: ['mapreduce/any-pairs', 1],
      cites: 'rule 2 of lab 1',
    },
    {
      rule: 'rule 4 of lab 1',
      bug: 'the output is written in place',
      changes: [
        ['`tmp-${task}-${attempt}`', '`mr-out-${task}`'],
        ['    await host.files.commit(temporary, `mr-out-${task}`);\n', ''],
      ],
      shows: ['mapreduce/any-duration', 1],
    },
    {
      rule: 'rule 5 of lab 1',
      bug: 'only one reduce task runs at a time',
      changes: [
        [
          'if (task === -1)',
          "if (task === -1 || this.reduces.some(({ state }) => state === 'running'))",
        ],
      ],
      shows: ['TestReduceParallel', 1],
    },
    {
      rule: 'rule 6 of lab 1',
      bug: 'the timer also reopens a completed task',
      changes: [
        [
          `if (row.state === 'running' && row.attempt === attempt) row.state = 'idle';
    this.mutex.unlock();
  }

  private async report`,
          `if (attempt === 1) row.state = 'idle';
    this.mutex.unlock();
  }

  private async report`,
        ],
      ],
      shows: ['mapreduce/long-job', 1],
    },
    {
      rule: 'rule 7 of lab 1',
      bug: 'a second attempt gets only half of the timeout',
      changes: [
        [
          'this.env.sleep(this.job.expiryMs)',
          'this.env.sleep(this.job.expiryMs / Math.min(attempt, 2))',
        ],
      ],
      shows: ['mapreduce/any-duration', 1],
    },
    {
      rule: 'rule 8 of lab 1',
      bug: 'a worker exits when the last task has been assigned',
      changes: [
        [
          'if (this.done()) return',
          "if (this.reduces.every(({ state }) => state !== 'idle')) return",
        ],
      ],
      shows: ['mapreduce/any-duration', 1],
    },
    {
      rule: 'rule 9 of lab 1',
      bug: 'a worker exits after a failed RPC',
      changes: [["work?.kind === 'exit'", "work === undefined || work.kind === 'exit'"]],
      shows: ['mapreduce/any-duration', 1],
      cites: 'rule 8 of lab 1',
    },
    {
      rule: 'rule 10 of lab 1',
      bug: 'intermediate data goes to the output file system',
      changes: [
        [
          `      env.disk.append(file, lines);
      await env.disk.fsync(file);`,
          '      await host.files.write(file, lines);',
        ],
        ['await this.fetch(source.owner, file)', 'await host.files.read(file)'],
      ],
      shows: ['mapreduce/growth', 1],
    },
    {
      bug: 'a map task reports its output before fsync has returned',
      changes: [['await env.disk.fsync(file);', 'void env.disk.fsync(file);']],
      shows: ['mapreduce/unsynced-local', 1],
      check: 'uncaught error',
    },
    {
      bug: 'a worker that has lost its disk serves empty files',
      changes: [['return reply.text;', "return reply.text ?? '';"]],
      shows: ['mapreduce/moved-outputs', 1],
      check: 'the output equals the output of a sequential run',
    },
    {
      bug: 'a fetch from a dead worker is retried forever',
      changes: [['tries < 4;', 'tries < Infinity;']],
      shows: ['mapreduce/dead-worker', 1],
      check: 'the job finishes in time',
    },
    {
      bug: 'an idle worker polls without a pause',
      changes: [['      else await env.sleep(100);\n', '']],
      shows: ['mapreduce/dead-worker', 1],
      check: 'a worker pauses before it asks for a task again',
    },
    {
      bug: "an earlier attempt's timer takes a task from a later one",
      changes: [
        [
          `(row.state === 'running' && row.attempt === attempt) row.state = 'idle';
    this.mutex.unlock();
  }`,
          "(row.state === 'running') row.state = 'idle';\nthis.mutex.unlock();\n}",
        ],
      ],
      shows: ['mapreduce/any-duration', 1],
      check: 'a task is reassigned only after its timeout',
    },
  ],
};
