/** Rewrites the terse description of a fault for a reader who does not know its notation. */
export function faultText(text: string): string {
  return text
    .replace(
      /^cut (?:(.+) of )?(.+) > (.+)$/,
      (_, types = 'messages', from: string, to: string) => {
        return `drop ${types} from ${listOf(from)} to ${listOf(to)}`;
      },
    )
    .replace(/^cut (?:(.+) of )?(.+) - (.+)$/, (_, types = 'messages', a: string, b: string) => {
      return `drop ${types} between ${listOf(a)} and ${listOf(b)}`;
    })
    .replace(/^delay (.+) > (.+) by /, (_, from: string, to: string) => {
      return `delay messages from ${listOf(from)} to ${listOf(to)} by `;
    })
    .replace(/ (\d+)-\1 ms$/, ' $1 ms')
    .replace(/ (\d{5,}) ppm /, (_, ppm: string) => ` ${Number(ppm) / 10_000}% `);
}

function listOf(nodes: string): string {
  return nodes === 'all' ? 'any node' : nodes.replaceAll(' ', ', ');
}
