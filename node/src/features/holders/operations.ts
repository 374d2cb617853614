export const HOLDER_OPERATIONS = {};
