export const RELAY_OPERATIONS = {};
