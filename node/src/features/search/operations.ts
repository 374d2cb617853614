export const SEARCH_OPERATIONS = {};
