/**
 * The binary format of the data inside a page. A JSON header lists the sections that follow. Large
 * tables are separate sections, so that they are parsed only when needed.
 */

/** The version of the page data that this version of Faultlab writes. */
export const PAGE_FORMAT = 1;

/** The kinds of content that a page can show. */
export type PageKind = 'run' | 'history';

interface Head {
  readonly format: number;
  readonly kind: PageKind;
  /** The version of Faultlab that wrote the page. */
  readonly faultlab: string;
  /** Small metadata, as JSON. */
  readonly about: unknown;
  readonly sections: readonly { readonly name: string; readonly bytes: number }[];
}

/** Thrown if a page cannot show its data. The message is displayed to the user. */
export class PageError extends Error {
  constructor(problem: string) {
    super(problem);
    this.name = 'PageError';
  }
}

/** The first bytes of the data. */
const MAGIC = 'FAULTLAB';
const HEAD_AT = MAGIC.length + 4;

/**
 * Encodes page data: the magic, the header's length (32-bit little-endian), the header, the
 * sections.
 */
export function writePage(
  { kind, faultlab, about }: Pick<Head, 'kind' | 'faultlab' | 'about'>,
  sections: Readonly<Record<string, Uint8Array>>,
): Uint8Array {
  const listed = Object.entries(sections).map(([name, { length: bytes }]) => ({ name, bytes }));
  const head: Head = { format: PAGE_FORMAT, kind, faultlab, about, sections: listed };
  const headBytes = new TextEncoder().encode(JSON.stringify(head));
  const size = listed.reduce((sum, { bytes }) => sum + bytes, HEAD_AT + headBytes.length);
  const file = new Uint8Array(size);
  file.set(new TextEncoder().encode(MAGIC));
  new DataView(file.buffer).setUint32(MAGIC.length, headBytes.length, true);
  file.set(headBytes, HEAD_AT);
  let at = HEAD_AT + headBytes.length;
  for (const bytes of Object.values(sections)) {
    file.set(bytes, at);
    at += bytes.length;
  }
  return file;
}

/** Reads the output of {@link writePage}. */
export class PageFile {
  readonly kind: PageKind;
  readonly faultlab: string;
  readonly about: unknown;
  private readonly sections = new Map<string, Uint8Array>();

  /** @throws PageError if the data is damaged or has a newer format */
  constructor(file: Uint8Array) {
    const { head, end } = headOf(file);
    this.kind = head.kind;
    this.faultlab = head.faultlab;
    this.about = head.about;
    let at = end;
    for (const { name, bytes } of head.sections) {
      if (at + bytes > file.length) {
        throw new PageError(`The data in this page is cut off in its section "${name}".`);
      }
      this.sections.set(name, file.subarray(at, at + bytes));
      at += bytes;
    }
  }

  /** @throws PageError if there is no such section */
  section(name: string): Uint8Array {
    const bytes = this.sections.get(name);
    if (bytes === undefined) throw new PageError(`The data in this page has no section "${name}".`);
    return bytes;
  }
}

function headOf(file: Uint8Array): { head: Head; end: number } {
  const magic = new TextDecoder().decode(file.subarray(0, MAGIC.length));
  if (magic !== MAGIC || file.length < HEAD_AT) {
    throw new PageError('This page does not contain Faultlab data.');
  }
  const length = new DataView(file.buffer, file.byteOffset).getUint32(MAGIC.length, true);
  const end = HEAD_AT + length;
  if (end > file.length) throw new PageError('The data in this page is cut off in its header.');
  const head = parseHead(new TextDecoder().decode(file.subarray(HEAD_AT, end)));
  const { format, kind, faultlab, sections } = head;
  if (typeof format === 'number' && format > PAGE_FORMAT) {
    throw new PageError(
      `This page has data in format ${format}, written by Faultlab ${faultlab}, but its ` +
        `viewer reads only up to format ${PAGE_FORMAT}. Create the page again with a newer ` +
        'Faultlab.',
    );
  }
  const isWhole = format === PAGE_FORMAT && typeof kind === 'string' && Array.isArray(sections);
  if (!isWhole) throw new PageError('This page is damaged: the header of its data is incomplete.');
  return { head: head as Head, end };
}

function parseHead(text: string): Partial<Head> {
  try {
    return (JSON.parse(text) ?? {}) as Partial<Head>;
  } catch {
    throw new PageError('This page is damaged: the header of its data is not JSON.');
  }
}
