/** The worker that runs TypeScript's language service on the student's files. */
import ts from 'typescript';
import { CONSOLE_TYPES } from '../../../../framework/loader/user-code/console-types.ts';
import { courseComponents } from '../../../../scenarios/lab-components.ts';
import type { Files } from '../../page-data.ts';
import type { Place } from '../reports.ts';
import { serve } from '../rpc.ts';
import { LIBRARIES } from '../../libraries.ts';

export interface TypeProblem extends Place {
  readonly from: number;
  readonly to: number;
  readonly message: string;
}

export interface SymbolInfo {
  readonly from: number;
  readonly to: number;
  readonly signature: string;
  readonly documentation: string;
}

/** The call around the cursor. */
export interface CallInfo {
  /** The signature, split before and after the parameter at the cursor. */
  readonly pieces: readonly [before: string, parameter: string, after: string];
  readonly documentation: string;
}

/** The options of the `tsconfig.json` that `init` writes, for files that have no package.json. */
const OPTIONS: ts.CompilerOptions = {
  target: ts.ScriptTarget.ES2025,
  lib: LIBRARIES,
  module: ts.ModuleKind.ESNext,
  moduleResolution: ts.ModuleResolutionKind.Bundler,
  types: [],
  strict: true,
  noEmit: true,
  noUncheckedIndexedAccess: true,
  allowImportingTsExtensions: true,
  allowJs: true,
  erasableSyntaxOnly: true,
  skipLibCheck: true,
  paths: { faultlab: ['/faultlab/sim/public.d.ts'], 'faultlab/*': ['/faultlab/*/public.d.ts'] },
};

/** The code of the note that TypeScript attaches to an error that `await` may fix. */
const MISSING_AWAIT = 2773;

/** The exports of Faultlab that solve a lab. An import does not suggest them. */
const SOLUTIONS = new Set(
  courseComponents.flatMap(({ layers, builders }) => [...layers, ...builders]),
);

const texts = new Map<string, { readonly text: string; readonly version: number }>();
texts.set('/globals.d.ts', { text: CONSOLE_TYPES, version: 0 });
let roots: string[] = [];
let edits = 0;
let ready: Promise<void>;

const service = ts.createLanguageService({
  getCompilationSettings: () => OPTIONS,
  getScriptFileNames: () => roots,
  getScriptVersion: (name) => String(texts.get(name)?.version),
  getScriptSnapshot: (name) =>
    texts.get(name) && ts.ScriptSnapshot.fromString(texts.get(name)!.text),
  getCurrentDirectory: () => '/',
  getDefaultLibFileName: () => '/lib/lib.es2025.d.ts',
  fileExists: (name) => texts.has(name),
  readFile: (name) => texts.get(name)?.text,
});

/**
 * Brings the service up to date, and returns its name for a file. The path of a declaration file
 * starts with a slash, and is its own name.
 * @param checked the files from which the service starts. Each costs time
 */
async function update(files: Files, file: string, checked = [file]): Promise<string> {
  await ready;
  roots = ['/globals.d.ts', ...checked.map(nameOf)];
  for (const name of texts.keys())
    if (!Object.hasOwn(files, pathOf(name)) && name !== pathOf(name)) texts.delete(name);
  for (const [path, text] of Object.entries(files))
    if (texts.get(nameOf(path))?.text !== text) texts.set(nameOf(path), { text, version: ++edits });
  return nameOf(file);
}

const nameOf = (path: string): string => (path.startsWith('/') ? path : `/src/${path}`);
const pathOf = (name: string): string => name.replace(/^\/src\//, '');

function placeOf(name: string, offset: number): Place {
  return { path: pathOf(name), line: texts.get(name)!.text.slice(0, offset).split('\n').length };
}

function infoOf({
  displayParts,
  documentation,
}: Pick<ts.QuickInfo, 'displayParts' | 'documentation'>): Pick<
  SymbolInfo,
  'signature' | 'documentation'
> {
  return {
    signature: ts.displayPartsToString(displayParts),
    documentation: ts.displayPartsToString(documentation?.filter(({ kind }) => kind !== 'link')),
  };
}

const methods = {
  async start(declarationsUrl: string): Promise<void> {
    ready = fetch(declarationsUrl).then(async (response) => {
      for (const [name, text] of Object.entries((await response.json()) as Files))
        texts.set(name, { text, version: 0 });
    });
    await ready;
  },

  async problems(files: Files, file: string): Promise<TypeProblem[]> {
    const name = await update(files, file);
    const syntactic = service.getSyntacticDiagnostics(name);
    const all = syntactic.length > 0 ? syntactic : service.getSemanticDiagnostics(name);
    return all.map(({ start = 0, length = 0, messageText, relatedInformation = [] }) => ({
      ...placeOf(name, start),
      from: start,
      to: start + length,
      message:
        (relatedInformation.some(({ code }) => code === MISSING_AWAIT)
          ? 'Did you forget await? '
          : '') + ts.flattenDiagnosticMessageText(messageText, '\n'),
    }));
  },

  async completions(
    files: Files,
    file: string,
    at: number,
  ): Promise<Pick<ts.CompletionEntry, 'name' | 'kind' | 'sortText'>[]> {
    const { entries = [] } =
      service.getCompletionsAtPosition(await update(files, file), at, {}) ?? {};
    const isOwn = (name: string): boolean => files[file]!.includes(name);
    return entries
      .filter(({ name }) => !SOLUTIONS.has(name) || isOwn(name))
      .map(({ name, kind, sortText }) => ({ name, kind, sortText }));
  },

  async completionInfo(files: Files, file: string, at: number, entry: string) {
    const name = await update(files, file);
    const details = service.getCompletionEntryDetails(
      name,
      at,
      entry,
      {},
      undefined,
      {},
      undefined,
    );
    return details && infoOf(details);
  },

  async symbolAt(files: Files, file: string, at: number): Promise<SymbolInfo | undefined> {
    const info = service.getQuickInfoAtPosition(await update(files, file), at);
    if (info === undefined) return undefined;
    const { start, length } = info.textSpan;
    return { from: start, to: start + length, ...infoOf(info) };
  },

  /** Returns the definition of the name at a position, with the text of its file. */
  async definition(
    files: Files,
    file: string,
    at: number,
  ): Promise<(Place & { text: string }) | undefined> {
    const [found] = service.getDefinitionAtPosition(await update(files, file), at) ?? [];
    return (
      found && {
        ...placeOf(found.fileName, found.textSpan.start),
        text: texts.get(found.fileName)!.text,
      }
    );
  },

  async callAt(files: Files, file: string, at: number): Promise<CallInfo | undefined> {
    const help = service.getSignatureHelpItems(await update(files, file), at, {});
    const item = help?.items[help.selectedItemIndex];
    if (item === undefined) return undefined;
    const text = ts.displayPartsToString;
    const parameters = item.parameters.map(({ displayParts }) => text(displayParts));
    const i = item.isVariadic
      ? Math.min(help!.argumentIndex, parameters.length - 1)
      : help!.argumentIndex;
    const before = [...parameters.slice(0, i), ...(i < parameters.length ? [''] : [])].join(', ');
    const after = ['', ...parameters.slice(i + 1)].join(', ');
    return {
      pieces: [
        text(item.prefixDisplayParts) + before,
        parameters[i] ?? '',
        after + text(item.suffixDisplayParts),
      ],
      documentation: infoOf(item).documentation,
    };
  },

  /** Returns the new text of each file that a renaming changes, or the reason why it cannot. */
  async rename(files: Files, file: string, at: number, to: string): Promise<Files | string> {
    const name = await update(files, file, Object.keys(files));
    const options = { providePrefixAndSuffixTextForRename: true };
    const info = service.getRenameInfo(name, at, { ...options, allowRenameOfImportPath: false });
    if (!info.canRename) return info.localizedErrorMessage;
    const places = service.findRenameLocations(name, at, false, false, options) ?? [];
    if (places.some(({ fileName }) => pathOf(fileName) === fileName))
      return `Faultlab defines the name ${info.displayName}, so it cannot be renamed.`;
    const changed = new Map<string, string>();
    for (const place of places.toSorted((a, b) => b.textSpan.start - a.textSpan.start)) {
      const { fileName, textSpan, prefixText = '', suffixText = '' } = place;
      const text = changed.get(pathOf(fileName)) ?? texts.get(fileName)!.text;
      const rest = text.slice(textSpan.start + textSpan.length);
      changed.set(
        pathOf(fileName),
        text.slice(0, textSpan.start) + prefixText + to + suffixText + rest,
      );
    }
    return Object.fromEntries(changed);
  },
};

export type TypesMethods = typeof methods;

serve(methods);
