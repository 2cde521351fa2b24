/** Types for picomatch, which ships none. */
declare module 'picomatch' {
  export default function picomatch(
    pattern: string | readonly string[],
    options?: Readonly<Partial<Record<'dot' | 'noextglob' | 'nonegate' | 'windows', boolean>>>,
  ): (path: string) => boolean;
}
