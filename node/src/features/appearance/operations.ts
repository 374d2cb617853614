export const APPEARANCE_OPERATIONS = {};
