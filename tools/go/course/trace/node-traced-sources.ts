/** Inserts the calls to the tracer in ../tracer/ into a module, without moving any line. */
import { UserCodeError } from '../../../../framework/common/user-code-error.ts';
import { withInsertions, type Insertion } from '../../build/loops.ts';
import type { LabModule } from '../../build/node-module.ts';
import { functionsIn, maskCommentsAndLiterals, statementsIn } from '../../build/source-text.ts';
import { LOGGING_FUNCTION } from '../../build/source-text.ts';
import { ownPackage, RECORDER_PACKAGE } from '../../record/node-instrument.ts';
import { roleOf } from '../../build/course-packages.ts';

const TRACER_PACKAGE = 'faultlab/tracer';

/** An edit of the tester. `$&` and `$1` in the replacement stand for the match and its groups. */
type Edit = readonly [pattern: RegExp, replacement: string];

/** The header of `Call`. Students add parameters before or after the course's three. */
const CALL_HEADER = new RegExp(
  String.raw`(func \((\w+) \*ClientEnd\) Call\([^()]*?\b(\w+) string,\s*` +
    String.raw`(\w+)(?: interface\{\}| any)?,\s*(\w+) (?:interface\{\}|any)[^()]*\)) bool \{`,
  'g',
);

/** The edits of labrpc.go, by the code that they change. Each must match. */
const NETWORK_EDITS: Readonly<Record<string, Edit>> = {
  'the signature of Call': [
    CALL_HEADER,
    '$1 (faultlabOK bool) { defer faultlabTracer.Call($2.endname, $3, $4, $5, &faultlabOK)();',
  ],
  'the type reqMsg': [/^type reqMsg struct \{/gm, '$& faultlabCall int64;'],
  'the creation of the request in Call': [
    /\breq := reqMsg\{(?=\s*(?:\}|\w+:))/g,
    '$&faultlabCall: faultlabTracer.CurrentCall(),',
  ],
  'the call of readEndnameInfo': [
    /\benabled, servername, server, .* := [\w.]+\.[rR]eadEndnameInfo\(req\.endname\)/g,
    '$&; faultlabTracer.Route(req.faultlabCall, servername, enabled && server != nil)',
  ],
  'the call of the handler in dispatch': [
    /\bfunction\.Call\(\[\]reflect\.Value\{svc\.rcvr, args\.Elem\(\), replyv\}\)/g,
    'faultlabHandled := faultlabTracer.Handle(svc.rcvr, methname, replyv); $&; faultlabHandled()',
  ],
  'the signature of MakeService': [
    /^func MakeService\((\w+) [\w{}]+\).*?\{/gm,
    '$& faultlabTracer.Serve($1);',
  ],
  'the signature of AddServer': [
    /\*Network\) AddServer\((\w+) .*?\) +\{/g,
    '$& faultlabTracer.AddServer($1);',
  ],
  'the signature of DeleteServer': [
    /\*Network\) DeleteServer\((\w+) .*?\) +\{/g,
    '$& faultlabTracer.Network("crash", $1, nil);',
  ],
  'the signature of Connect': [
    /\*Network\) Connect\((\w+)[^,]*, (\w+) .*?\) +\{/g,
    '$& faultlabTracer.Network("end", $1, $2);',
  ],
  'the signature of Enable': [
    /\*Network\) Enable\((\w+) .*?, (\w+) bool\) +\{/g,
    '$& faultlabTracer.Network("link", $1, $2);',
  ],
  'the signature of Reliable': [
    /\*Network\) (Reliable|LongReordering)\((\w+) bool\) +\{/g,
    '$& faultlabTracer.Network("mode", "$1", $2);',
  ],
};

/** The edits of the tester's other files. They apply wherever they match. */
const TESTER_EDITS: readonly Edit[] = [
  [
    /\*Persister\) Save(?:RaftState|StateAndSnapshot)?\((\w+)[^,)]*(?:, (\w+) \[\]byte)?\) +\{/g,
    '$& faultlabTracer.Saved($1, $2);',
  ],
  [/\bfor m := range applyCh \{/g, '$& faultlabTracer.Applied(applyCh, m);'],
];

/** The edit of the log of operations that the tester checks for linearizability. */
const HISTORY_EDIT: Edit = [
  /\*OpLog\) Append\((\w+) porcupine\.Operation\) +\{/g,
  '$& faultlabTracer.Operation($1.ClientId, $1.Call, $1.Return, $1.Input, $1.Output);',
];

/** The helpers that are listed as steps of the test. */
const TEST_HELPER =
  /^((dis)?connect|partition|crash|kill|shutdown|(re)?start|check|one$|wait$|join|leave)/i;

/** A parameter with numbers of servers or groups, or a flag. A function's type is skipped. */
const SHOWN_PARAMETER = /(?<=^|^[^(]*, )[a-z]\w*(?= (?:\[\])?(?:int|bool|[\w.]*Tgid)\b)/g;

/** The functions with which the tester creates a server. */
const CONSTRUCTOR = /^(Make|MakeRSM|StartKVServer|StartServer|StartServerShardGrp)$/;

/** The start of a statement that assigns to fields, such as `rf.log[i].Term =` or `rf.term++`. */
const ASSIGNMENT = new RegExp(
  String.raw`(?<=(?:^|[{;:])[ \t]*)\w+(?:\.\w+|\[[^\n=]*\])*\.\w+[\w.[\]]*(?:, *[\w.[\]]+)*` +
    String.raw` *(?:[-+]?=(?!=)|\+\+|--)`,
  'gm',
);

/** The start of a statement that sends on a channel whose name contains "apply". */
const APPLY = /(?<=(?:^|[{;])[ \t]*)[\w.]*appl\w* *<-/gim;

/**
 * Returns the files to add or replace in order to trace or debug a run.
 * @param sources the text of every Go file, by its path relative to the root of the labs
 * @throws UserCodeError if labrpc differs too much from the course's
 */
export function tracedSources(
  module: LabModule,
  sources: ReadonlyMap<string, string>,
  usesLabrpc: boolean,
): Map<string, string> {
  const files = new Map([
    ...ownPackage(module, 'tools/go/course/tracer', TRACER_PACKAGE),
    ...ownPackage(module, 'tools/go/record/recorder', RECORDER_PACKAGE),
  ]);
  if (usesLabrpc && !sources.has('labrpc/labrpc.go'))
    throw new UserCodeError('there is no labrpc/labrpc.go');
  for (const [file, source] of sources) {
    if (!usesLabrpc && file.startsWith('labrpc/')) continue;
    const traced = traceFile(file, withTestSteps(file, source), module);
    if (traced === source) continue;
    const imports =
      `; import faultlabTracer "${module.name}/${TRACER_PACKAGE}"` +
      (traced.includes('faultlabDebug.') ? '; import faultlabDebug "runtime"' : '');
    const clause = /\bpackage\s+\w+/.exec(maskCommentsAndLiterals(traced))!;
    files.set(file, withInsertions(traced, [[clause.index + clause[0].length, imports]]));
  }
  return files;
}

/** Inserts a hook into each helper with which a test changes or checks the cluster. */
function withTestSteps(file: string, source: string): string {
  if (roleOf(file) !== 'tester' || /^(labrpc|labgob|main)\//.test(file)) return source;
  const hooks = functionsIn(source)
    .filter(({ name, isMethod }) => isMethod && TEST_HELPER.test(name))
    .map(({ name, parameters, start }): Insertion => {
      const shown = [...parameters.matchAll(SHOWN_PARAMETER)].map(([one]) => `, "${one}", ${one}`);
      return [start + 1, `faultlabTracer.TestStep("${name}"${shown.join('')});`];
    });
  return withInsertions(source, hooks);
}

function traceFile(file: string, source: string, { raft }: LabModule): string {
  const role = roleOf(file);
  const isRaft = file.startsWith(`${raft}/`);
  if (role === 'solution') return withInsertions(source, solutionHooks(file, source, isRaft));
  if (/^(kvtest1\/porcupine|(kvsrv|kvraft)\/test_test)\.go$/.test(file))
    return edited(source, [HISTORY_EDIT]);
  if (file !== 'labrpc/labrpc.go') {
    return isRaft || file.startsWith('tester1/') ? edited(source, TESTER_EDITS) : source;
  }
  for (const [part, [pattern]] of Object.entries(NETWORK_EDITS)) {
    if (source.search(pattern) !== -1) continue;
    throw new UserCodeError(
      `Faultlab cannot add its hooks to ${file}, because ${part} differs from the course's. ` +
        "If your code also compiles with the course's labrpc, pass --tests with an unmodified " +
        'copy of the course.',
    );
  }
  return edited(source, Object.values(NETWORK_EDITS));
}

function edited(source: string, edits: readonly Edit[]): string {
  return edits.reduce((text, [pattern, replacement]) => text.replace(pattern, replacement), source);
}

function solutionHooks(file: string, source: string, isRaft: boolean): Insertion[] {
  const code = maskCommentsAndLiterals(source);
  const functions = functionsIn(source).filter(({ name }) => !LOGGING_FUNCTION.test(name));
  const entries = functions.map(({ name, isMethod, parameters, start }): Insertion => {
    const header = code.slice(code.lastIndexOf('\nfunc', start), start);
    const [, variable, type = ''] = /^\s*func\s*\(\s*([a-zA-Z]\w*) \*(\w+)\s*\)/.exec(header) ?? [];
    // Until 2024, ShardCtrler was the name of a server.
    const isClient =
      type === 'ShardCtrler' ? file.startsWith('shardkv1/') : /^(Clerk|Lock)$/.test(type);
    const receiver = isClient || type === 'Raft' || type === 'RSM' ? variable : undefined;
    const enter = isClient ? 'EnterClient' : type === 'RSM' ? 'EnterMachine' : 'Enter';
    const applyCh = /(\w+) chan\b/.exec(parameters)?.[1] ?? 'nil';
    const owner =
      !isMethod && CONSTRUCTOR.test(name)
        ? `Create(${applyCh})`
        : receiver && `${enter}(${receiver})`;
    const deferred = [
      owner ?? [],
      isClient && /^[A-Z]/.test(name) && name !== 'Leader' ? 'Invoke()' : [],
    ].flat();
    const hooks = deferred.map((call) => `defer faultlabTracer.${call}();`);
    if (file.startsWith('mr/') && name === 'Worker' && !isMethod)
      hooks.push('defer faultlabTracer.WorkerReturns();');
    return [start + 1, hooks.join('') + step([])];
  });
  if (!isRaft) return entries;
  return [
    ...entries,
    ...statementsIn(code, ASSIGNMENT).map(({ 0: text, index }): Insertion => {
      const targets = text.replace(/\[[^\]]*\]/g, '');
      return [index, step([...targets.matchAll(/\.(\w+)/g)].map(([, field]) => field!))];
    }),
    ...statementsIn(code, APPLY).map(({ index }): Insertion => [index, step(['<-'])]),
  ];
}

/** Returns a step's hook. Its breakpoint makes a debugger stop in the student's own function. */
function step(fields: readonly string[]): string {
  const names = fields.map((field) => `"${field}"`).join(', ');
  return `if faultlabTracer.Step(${names}) { faultlabDebug.Breakpoint() };`;
}
