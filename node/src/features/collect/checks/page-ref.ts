/** Maximum time between a page and its screenshot. Other screenshots of the page belong to other crawls. */
export const MAX_SCREENSHOT_DELAY_SECONDS = 10 * 60;

export interface PageRef {
  readonly collection: string;
  readonly url: string;
  /** 14 digits. */
  readonly timestamp: string;
}

/** Equal for two pages only if they are the same capture in the same collection. */
export function pageKey({ collection, timestamp, url }: PageRef): string {
  return `${collection} ${timestamp} ${url}`;
}
