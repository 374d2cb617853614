export const CITATION_OPERATIONS = {};
