export const TAG_OPERATIONS = {};
