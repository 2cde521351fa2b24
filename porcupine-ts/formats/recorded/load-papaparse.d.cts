/** Returns Papa Parse, which ships no types. Only the parts that the checker uses are declared. */
declare function loadPapaparse(): {
  parse(
    text: string,
    config: { delimiter: string; newline: string; preview?: number },
  ): { data: string[][]; errors: { row?: number }[] };
};
export = loadPapaparse;
