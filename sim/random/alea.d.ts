/**
 * Types for the only seedrandom module that Faultlab uses. Unlike the package's main file, it does
 * not require `crypto` or call Math.random when it is loaded.
 */
declare module 'seedrandom/lib/alea.js' {
  export interface Alea {
    /** Returns a uniformly distributed integer from -2^31 to 2^31 - 1. */
    int32(): number;
  }
  export default function alea(seed: string): Alea;
}
