/**
 * Guesses whether other content has replaced a site, from two versions of its front page. News changes the text, and a
 * redesign changes the links, but a site that lives on keeps its name, its subject or its own pages. Pure.
 */

/** The four features by which two versions of a front page are compared. Each is a set of short hashes of words or paths. */
interface Traits {
  /** The words of the title. */
  readonly name: ReadonlySet<string>;
  /** The first words of the page's text. If the title is only "Home", the site's name is usually among them. */
  readonly opening: ReadonlySet<string>;
  /** The most frequent long words. */
  readonly subject: ReadonlySet<string>;
  /** A sample of the site's own pages and files that the page refers to. */
  readonly links: ReadonlySet<string>;
}

/**
 * The length of a word's hash: two base64 characters, or 12 bits, so countless words share each hash. The text of a page must
 * not be recoverable from its hashes, because they are stored in the journal, from which a takedown cannot erase them.
 */
export const HASH_CHARS = 2;

/**
 * Whether a site's front page has kept too little of its name, frequent words and links to be the same site.
 *
 * @param lastGood - the result of `pageSketch` for the last front page that was known to be the site's own
 * @param current - the same for the front page that was just fetched
 */
export function seemsReplaced(lastGood: string, current: string): boolean {
  const [before, now] = [traitsOf(lastGood), traitsOf(current)];
  const hadIdentity = before.name.size > 0 || before.subject.size >= 3 || before.links.size >= 3;
  if (!hadIdentity || lastGood === current) return false;
  const subject = overlap(before.subject, now.subject);
  const links = overlap(before.links, now.links);
  const name = Math.max(shareOfName(before, now), shareOfName(now, before));
  // Each similarity is divided by the value at which it alone shows that this is the same site, such as 0.5 for half of the
  // links. Weaker similarities add up, and the site counts as replaced only if the sum stays below 1.
  return name / 0.6 + subject / 0.35 + links / 0.5 < 1;
}

/** How much of the title of `one` is found in the title or the first words of `other`. A result of 1 or more is a full match. */
function shareOfName(one: Traits, other: Traits): number {
  // Common words such as "Home" were removed from the titles. If both are then empty, the first words of the text serve as the
  // name.
  const name = one.name.size + other.name.size === 0 ? one.opening : one.name;
  const found = [...name].filter((word) => other.name.has(word) || other.opening.has(word)).length;
  // Three matching words count as a full match, because a long title is a name plus a slogan or headline, which may change.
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
