const TEXT = String.raw`(?<ms>\S+) #(?<number>\d+) (?<event>.*)`;
const CLOCK = String.raw`(?<host>\S+) (?<clock>\{.*\})`;

/** The regular expression with which ShiViz parses an event. It is the first line of the export. */
export const SHIVIZ_REGEXP: string = String.raw`${TEXT}\n${CLOCK}`;
