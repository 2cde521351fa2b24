// Writes the API reference of the built package as Markdown, one page per module or topic, to
// the folder in the first argument. Its names.json gives the address of each module and export.
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import {
  Application,
  Comment,
  CommentTag,
  Converter,
  DeclarationReflection,
  ReflectionKind,
} from 'typedoc';

/** A module with more exports than this gets one page per topic. */
const MAX_EXPORTS = 80;

/** The topics of large modules, by the folder that declares their exports. */
const TOPICS = {
  sim: 'The world',
  machine: 'Nodes',
  node: 'Tasks and locks',
  network: 'The network',
  disk: 'Disks',
  clocks: 'Clocks',
  hardware: 'Hardware',
  faults: 'Faults',
  random: 'Randomness',
  trace: 'Traces',
  metrics: 'Metrics',
  kernel: 'The kernel',
  define: 'Definitions',
  pack: 'Packs, lessons and views',
  system: 'Systems',
  workload: 'Workloads',
  judge: 'Checks and results',
  run: 'Runs',
  shrink: 'Shrinking',
};
const OTHER = 'Other exports';

const out = path.resolve(process.argv[2]);
process.chdir(path.join(import.meta.dirname, '../../..'));

/** The import path of each entry point, by its declaration file. */
const modules = new Map();
const { exports } = JSON.parse(readFileSync('package.json', 'utf8'));
for (const [subpath, { types }] of Object.entries(exports)) {
  if (types === undefined) continue;
  for (const system of subpath.includes('*') ? readdirSync('dist/systems') : ['']) {
    const file = path.resolve(types.replace('*', system));
    if (existsSync(file)) modules.set(file, `faultlab${subpath.slice(1).replace('*', system)}`);
  }
}

const app = await Application.bootstrapWithPlugins({
  name: 'Faultlab API',
  // A name that several modules export is documented in the first of them.
  entryPoints: [...modules.keys()].toSorted(
    (a, b) => modules.get(a).length - modules.get(b).length,
  ),
  tsconfig: 'tools/site/render/tsconfig.json',
  readme: 'none',
  plugin: [path.join(import.meta.dirname, 'node_modules/typedoc-plugin-markdown/dist/index.js')],
  out,
  router: 'module',
  hidePageHeader: true,
  hideBreadcrumbs: true,
  // The plugin and VitePress number repeated headings differently, so links get their own anchors.
  useHTMLAnchors: true,
  anchorPrefix: 'ref-',
  expandParameters: true,
  parametersFormat: 'table',
  sanitizeComments: true,
  excludePrivate: true,
  // `npm run typecheck` has checked the sources.
  skipErrorChecking: true,
  disableSources: true,
  excludeExternals: true,
  groupOrder: ['Topics', 'Functions', 'Classes', '*', 'References'],
  sortEntryPoints: false,
  logLevel: 'Error',
});

// TypeDoc would name a module after its file, or after the first line of its `@module` comment.
const getEntryPoints = app.getEntryPoints.bind(app);
app.getEntryPoints = () =>
  getEntryPoints().map((entry) => {
    entry.displayName = modules.get(path.resolve(entry.sourceFile.fileName));
    return entry;
  });
app.converter.on(
  Converter.EVENT_CREATE_DECLARATION,
  (_context, { comment }) => {
    const description = comment?.getTag('@module')?.content;
    if (description === undefined) return;
    comment.summary.push(...description);
    comment.removeTags('@module');
  },
  1000,
);

/** Moves the exports of a large module into one namespace per topic, each of which is a page. */
function splitByTopic(context, module) {
  const own = (module.children ?? []).filter((one) => !one.kindOf(ReflectionKind.Reference));
  const topicOf = (one) => {
    const file = context.getSymbolFromReflection(one)?.declarations?.[0].getSourceFile().fileName;
    const parts = path.dirname(path.relative('dist', file ?? '')).split(path.sep);
    const [top, folder] = ['framework', 'tools'].includes(parts[0]) ? parts.slice(1) : parts;
    return TOPICS[folder ?? top] ?? OTHER;
  };
  if (own.length <= MAX_EXPORTS || own.every((one) => topicOf(one) === OTHER)) return;
  for (const title of [...Object.values(TOPICS), OTHER]) {
    const members = own.filter((one) => topicOf(one) === title);
    if (members.length === 0) continue;
    const topic = new DeclarationReflection(title, ReflectionKind.Namespace, module);
    const text = `Import these names from ${module.name}.`;
    topic.comment = new Comment(
      [{ kind: 'text', text }],
      [new CommentTag('@group', [{ kind: 'text', text: 'Topics' }])],
    );
    context.project.registerReflection(topic, undefined, undefined);
    module.addChild(topic);
    for (const member of members) {
      module.removeChild(member);
      member.parent = topic;
      topic.addChild(member);
    }
  }
}
app.converter.on(Converter.EVENT_RESOLVE_BEGIN, (context) => {
  for (const module of context.project.children) splitByTopic(context, module);
});

const project = await app.convert();
if (project === undefined) process.exit(1);
// An interface lists its own members first, such as the fields of `Scenario` that a user writes.
const isInherited = (member) => Number(member.inheritedFrom !== undefined);
for (const { groups = [] } of project.getReflectionsByKind(ReflectionKind.Interface))
  for (const { children } of groups) children.sort((a, b) => isInherited(a) - isInherited(b));
// The renderer discards its router when it has finished.
let router;
app.renderer.on('beginRender', () => (router = app.renderer.router));
await app.generateOutputs(project);
const names = project.children.flatMap((module) =>
  [
    module,
    ...(module.children ?? []).flatMap((one) =>
      one.kindOf(ReflectionKind.Namespace) ? (one.children ?? []) : one,
    ),
  ]
    .filter((one) => !one.kindOf(ReflectionKind.Reference) && router.hasUrl(one))
    .map((one) => ({ name: one.name, url: `api/${router.getFullUrl(one)}` })),
);
writeFileSync(path.join(out, 'names.json'), JSON.stringify(names));
if (app.logger.hasErrors()) process.exit(1);
