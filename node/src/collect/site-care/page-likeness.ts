/**
 * Guesses whether other content has replaced a site, from two versions of its front page. News changes the text, and a
 * redesign changes the links, but a site that lives on keeps its name, its subject or its own pages. Pure.
 */

/** Each trait of a page is a set of hashes. */
interface Traits {
  /** The words of the title. */
  readonly name: ReadonlySet<string>;
  /** The first words of the text, where a page that is titled "Home" has its name. */
  readonly opening: ReadonlySet<string>;
  /** The most frequent long words. */
  readonly subject: ReadonlySet<string>;
  /** A sample of the site's own pages and files that the page refers to. */
  readonly links: ReadonlySet<string>;
}

/**
 * Each word is kept only as a hash of 12 bits, which countless words share. The text must not be recoverable, because
 * sketches are stored in the journal, which cannot be erased.
 */
export const HASH_CHARS = 2;

/** Whether the current page has kept nothing that identified the last good one. */
export function seemsReplaced(lastGood: string, current: string): boolean {
  const [before, now] = [traitsOf(lastGood), traitsOf(current)];
  const hadIdentity = before.name.size > 0 || before.subject.size >= 3 || before.links.size >= 3;
  if (!hadIdentity || lastGood === current) return false;
  const subject = overlap(before.subject, now.subject);
  const links = overlap(before.links, now.links);
  const name = Math.max(shareOfName(before, now), shareOfName(now, before));
  // The site lives on if one trait reaches its threshold, or if several weaker ones add up to 1.
  return name / 0.6 + subject / 0.35 + links / 0.5 < 1;
}

/** How much of one page's title is in the title or the opening of the other. */
function shareOfName(one: Traits, other: Traits): number {
  // Two pages that are titled "Home" have their names only in their openings.
  const name = one.name.size + other.name.size === 0 ? one.opening : one.name;
  const found = [...name].filter((word) => other.name.has(word) || other.opening.has(word)).length;
  // At most three words must match, because a long title is a name plus a slogan or headline, and only the name stays.
  return found / Math.max(1, Math.min(name.size, 3));
}

/** The share of the smaller set that is also in the other. The first common member is not counted, because it can be chance. */
function overlap(one: ReadonlySet<string>, other: ReadonlySet<string>): number {
  const common = [...one].filter((member) => other.has(member)).length;
  return Math.max(0, common - 1) / Math.max(4, Math.min(one.size, other.size));
}

function traitsOf(sketch: string): Traits {
  const parts = sketch.split(".");
  const part = (at: number): ReadonlySet<string> => new Set(parts[at]?.match(new RegExp(`.{${HASH_CHARS}}`, "g")));
  return { name: part(0), opening: part(1), subject: part(2), links: part(3) };
}
