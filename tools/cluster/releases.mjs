/** The released commits. No dependencies. */

/** Programs that follow its manual keep working, and its pods and peers work with this version. */
export const LAST_RELEASE = "52d0ad522";

/** The stored data of each must open. Oldest first. `node/released/README.md` says what to record for a new one. */
export const RELEASES = [
  "99d930e",
  "6c026ec4",
  "d9011c4e",
  "9619e632",
  "39c6209b",
  "f827afeb",
  "8c160acfa",
  LAST_RELEASE,
];

/**
 * @param {string} first the release that introduced a feature
 * @returns {string[]} that release and all later ones
 */
export function releasesSince(first) {
  if (!RELEASES.includes(first)) throw new RangeError(`${first} is not a release`);
  return RELEASES.slice(RELEASES.indexOf(first));
}
