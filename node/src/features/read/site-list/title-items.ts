/** Shortens the titles in a list of one site's pages. Pure. */

/** Such as " – Town hall". */
const LAST_PART = /(?<=\S) [-–—|·:»]+ (?!.* [-–—|·:»]+ ).+$/;
const MIN_REPEATS = 3;

/** Leaves out an ending that several titles have, which is usually the name of the site. */
export function shortTitles(titles: readonly string[]): readonly string[] {
  const byEnding = Map.groupBy(titles, (title) => LAST_PART.exec(title)?.[0]);
  return titles.map((title) => {
    const isRepeated = (byEnding.get(LAST_PART.exec(title)?.[0])?.length ?? 0) >= MIN_REPEATS;
    return isRepeated ? title.replace(LAST_PART, "") : title;
  });
}
