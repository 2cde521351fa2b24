/** Faultlab's version, which is written into plans and rerun commands. Must match package.json. */
export const VERSION = '0.24.0';
