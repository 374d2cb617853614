/** The orders in which the sites of a collection can be listed. */
export const SITE_ORDERS = ["featured", "title", "captures", "newest", "oldest"] as const;
export type SiteOrder = (typeof SITE_ORDERS)[number];
