/** A capture of a page in one collection. */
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
