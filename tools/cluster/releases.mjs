/** The released commits, whose interfaces and stored data must keep working. No dependencies. */

export const LAST_RELEASE = "8c160acfa";

/** Oldest first. `node/released/README.md` says what to record for a new one. */
export const RELEASES = ["99d930e", "6c026ec4", "d9011c4e", "9619e632", "39c6209b", "f827afeb", LAST_RELEASE];

/**
 * @param {string} first the release that introduced a feature
 * @returns {string[]} that release and all later ones
 */
export function releasesSince(first) {
  if (!RELEASES.includes(first)) throw new RangeError(`${first} is not a release`);
  return RELEASES.slice(RELEASES.indexOf(first));
}
