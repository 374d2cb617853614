export const CRAWL_OPERATIONS = {};
