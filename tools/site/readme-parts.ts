/** The parts of a system's README, which the system's page shows in different places. */
export interface ReadmeParts {
  /** The first paragraph, which says what the system is for. */
  readonly introduction: string;
  /** The section about the system's figures, without its heading. */
  readonly figures: string;
  /** Everything else, without the title. */
  readonly rest: string;
}

/** @param details the text of the system's DETAILS.md, which replaces the README's link to it */
export function splitReadme(readme: string, details: string): ReadmeParts {
  const text = readme.replace(/^\[DETAILS\.md\].*\n/m, '') + details.replace(/^# .+/, '## Sources');
  const [opening = '', ...sections] = text.replace(/^# .+\n+/, '').split(/^(?=## )/m);
  const [introduction = '', ...paragraphs] = opening.split(/\n\n/);
  const heading = /^## The figures?\n/;
  const figures = sections.find((section) => heading.test(section));
  return {
    introduction,
    figures: figures?.replace(heading, '') ?? '',
    rest: [paragraphs.join('\n\n'), ...sections.filter((section) => section !== figures)].join(
      '\n',
    ),
  };
}
