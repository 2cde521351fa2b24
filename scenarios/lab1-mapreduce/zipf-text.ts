import type { Random } from '../../sim/index.ts';

/**
 * The sampling weight of the most frequent word. The r-th most frequent word has the weight
 * `MAX_WEIGHT / r`, rounded down.
 */
const MAX_WEIGHT = 1 << 20;
const CONSONANTS = 'bdfglmnprstv';
const VOWELS = 'aeiou';
const WORDS_A_LINE = 12;

/**
 * Generates text whose word frequencies follow Zipf's law: the word of rank r occurs 1/r times as
 * often as the first. It uses only integers, so the text is the same on every machine.
 */
export class ZipfText {
  /** The cumulative sampling weights of the words, starting with the most frequent word. */
  private readonly prefixSums: number[] = [];
  private readonly words: readonly string[];

  /** @param vocabulary the number of distinct words, up to 100,000 */
  constructor(vocabulary: number) {
    this.words = Array.from({ length: vocabulary }, (_, rank) => wordOf(rank));
    let sum = 0;
    for (let rank = 1; rank <= vocabulary; rank++) {
      sum += Math.floor(MAX_WEIGHT / rank);
      this.prefixSums.push(sum);
    }
  }

  word(random: Random): string {
    const at = random.below(this.prefixSums.at(-1)!);
    let from = 0;
    let to = this.prefixSums.length - 1;
    while (from < to) {
      const middle = (from + to) >> 1;
      if (this.prefixSums[middle]! > at) to = middle;
      else from = middle + 1;
    }
    return this.words[from]!;
  }

  /** Generates the given number of words, broken into lines. */
  text(random: Random, words: number): string {
    let text = '';
    for (let n = 1; n <= words; n++) {
      text += this.word(random) + (n % WORDS_A_LINE === 0 || n === words ? '\n' : ' ');
    }
    return text;
  }
}

/**
 * Returns a made-up word for a frequency rank. Each rank has its own word, and more frequent words
 * are shorter.
 */
function wordOf(rank: number): string {
  const syllables = CONSONANTS.length * VOWELS.length;
  let rest = rank;
  let word = '';
  do {
    const syllable = rest % syllables;
    word += CONSONANTS[syllable % CONSONANTS.length]! + VOWELS[Math.floor(syllable / 12)]!;
    rest = Math.floor(rest / syllables) - 1;
  } while (rest >= 0);
  return word;
}
