/** The paths of the pages about trials. Pure. */
export const TRIALS_PATH = "/_trials";

/** @param notice - for how many trials which action has just been taken */
export function trialsPath(collection: string, notice?: { readonly done: number; readonly after: string }): string {
  return `${TRIALS_PATH}?collection=${collection}${notice ? `&done=${notice.done}&after=${notice.after}` : ""}`;
}
