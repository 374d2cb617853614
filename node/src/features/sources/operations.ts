export const SOURCE_OPERATIONS = {};
