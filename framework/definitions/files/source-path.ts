/** Matches the relative path of a source file that stays inside its folder on every system. */
export const SOURCE_PATH: RegExp = /^([\w-][\w.-]*\/)*[\w-][\w.-]*\.[jt]s$/;
