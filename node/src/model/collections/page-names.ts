/**
 * The pages of the archive whose path `/NAME` has the form of a collection's name. Releases accept these names, so they
 * stay valid: such a collection has every path below `/NAME/`. The list is closed, because newer pages begin with `_`.
 */
export const PAGE_NAMES: readonly string[] = `
  archive-copies campaign campaigns changes charts check checks collection connected copies copies-fetch coverage crawl
  crawls identity invitations language login logout manage mirror mirrors notification notifications other-archives peer
  peers policies policy relay restore roles save search source sources state tags tokens unknown-files upload withdraw
  withdraw-page withdrawal-requests`
  .trim()
  .split(/\s+/);

export function pageNameWarning(name: string): string | undefined {
  if (!PAGE_NAMES.includes(name)) return undefined;
  return `/${name} is a page of the archive. Link to this collection as /${name}/, with the last slash, or give it another public name.`;
}
