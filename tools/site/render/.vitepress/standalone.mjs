/** Matches the addresses of the site's pages that VitePress does not render. */
export const STANDALONE = /(^|\/)(play|check|course\/(index)?|runs\/[\w-]+)(\.html)?(#|$)/;
