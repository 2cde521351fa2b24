export type Json = Record<string, unknown>;

/** Parses the output of a command that prints one line of JSON per result. */
export function jsonLines({ out }: { readonly out: string }): Json[] {
  const lines = out.trim().split('\n');
  return lines.map((line) => JSON.parse(line) as Json);
}
