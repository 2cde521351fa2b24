/** Returns Papa Parse, which ships no types. Only the parts that the checker uses are declared. */
declare function loadPapaparse(): {
  parse(
    text: string,
    config: { delimiter: string; newline: string; preview?: number; fastMode?: boolean },
  ): { data: string[][]; errors: { code: string; message: string; row?: number }[] };
};
export = loadPapaparse;
