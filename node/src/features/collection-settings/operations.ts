export const COLLECTION_OPERATIONS = {};
