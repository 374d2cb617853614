/** Detects when sites no longer accept a crawl's saved session. */

/** Some pages ask even logged-in users to log in, for example before a password change. */
const MAX_CONSECUTIVE = 3;

export class SessionWatch {
  isOver = false;
  #consecutive = 0;

  /**
   * @param page - its link distance from a seed, and its level (0 for pages)
   * @param asksForLogin - the response is a login page or redirects to one
   */
  hasExpired(page: { readonly depth: number; readonly level: number }, asksForLogin: boolean): boolean {
    if (page.level > 0) return false;
    this.#consecutive = asksForLogin ? this.#consecutive + 1 : 0;
    const hasExpired = asksForLogin && (page.depth === 0 || this.#consecutive >= MAX_CONSECUTIVE);
    this.isOver ||= hasExpired;
    return hasExpired;
  }
}
