/** Decides which texts find a tag. Pure. */

/** The texts in lower case that find a tag: `Place: Kew` is found by `place` and by `place: kew`. */
export function namesOfTag(tag: string): readonly string[] {
  const parts = tag.toLowerCase().split(": ");
  return parts.map((_part, at) => parts.slice(0, at + 1).join(": "));
}
