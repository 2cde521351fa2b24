/** Maps the nodes of a bundle's syntax tree to sites in the user's own files. */
import { originalPositionFor, TraceMap } from '@jridgewell/trace-mapping';
import { tokenizer, type Node } from 'acorn';
import type { CodeSite, SiteKind } from '../../../definitions/recording/recording.ts';

/** The longest text of a site, in characters. */
const TEXT_MAX = 100;

/** The sites of one bundle. */
export class SiteTable {
  private readonly code: string;
  private readonly map: TraceMap;
  private readonly sites: CodeSite[];
  private readonly fileOf: (source: string) => number | undefined;

  /**
   * @param sites receives the new sites
   * @param fileOf returns the index of a source map's source, or undefined if it is not the user's
   */
  constructor(
    code: string,
    map: string,
    sites: CodeSite[],
    fileOf: (source: string) => number | undefined,
  ) {
    this.code = code;
    this.map = new TraceMap(map);
    this.sites = sites;
    this.fileOf = fileOf;
  }

  /** Returns true if the node comes from a package or from Faultlab. */
  isForeign(node: Node): boolean {
    const { source } = originalPositionFor(this.map, node.loc!.start);
    return source !== null && this.fileOf(source) === undefined;
  }

  /** Returns true if the node is in one of the recorded files. */
  isOwn(node: Node): boolean {
    const { source } = originalPositionFor(this.map, node.loc!.start);
    return source !== null && this.fileOf(source) !== undefined;
  }

  /** Adds a site for a node of a recorded file, and returns the site's index. */
  add(kind: SiteKind, node: Node, within: string, text: string, target?: Node): number {
    const position = originalPositionFor(this.map, node.loc!.start);
    const [file, line] = [this.fileOf(position.source!)!, position.line!];
    const short = text.length > TEXT_MAX ? `${text.slice(0, TEXT_MAX - 1)}…` : text;
    const site = { kind, file, line, within, text: short };
    return this.sites.push(target ? { ...site, target: this.textOf(target) } : site) - 1;
  }

  /** Returns a node's code on one line, with the bundler's renaming undone. */
  textOf({ start, end, loc }: Node): string {
    const code = this.code.slice(start, Math.min(end, start + 6 * TEXT_MAX));
    return this.withOriginalNames(code, loc!.start)
      .replace(/\/\*.*?\*\/ ?|^\s*\/\/.*$/gm, '')
      .replace(/\bimport_\w+\.|\b__\w*[gG]lobals?\w*\./g, '')
      .replace(/(?<![\w$)\]])\(0, ([\w.]+)\)/g, '$1')
      .replaceAll('void 0', 'undefined')
      .replace(/\s+/g, ' ')
      .replace(/;$/, '');
  }

  /** The bundler appends digits to a name that two scopes use. The source map has the original. */
  private withOriginalNames(code: string, origin: { line: number; column: number }): string {
    if (!/[a-z_]\d/i.test(code)) return code;
    let text = '';
    let copied = 0;
    try {
      for (const token of tokenizer(code, { ecmaVersion: 'latest', locations: true })) {
        const word = code.slice(token.start, token.end);
        if (token.type.label !== 'name' || !/\d$/.test(word)) continue;
        const { line, column } = token.loc!.start;
        const { name } = originalPositionFor(this.map, {
          line: origin.line + line - 1,
          column: line === 1 ? origin.column + column : column,
        });
        if (name === null || !word.startsWith(name)) continue;
        text += code.slice(copied, token.start) + name;
        copied = token.end;
      }
    } catch {
      // The code was cut within a token. The rest keeps the bundler's names.
    }
    return text + code.slice(copied);
  }
}
