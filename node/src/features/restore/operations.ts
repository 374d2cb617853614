export const RESTORE_OPERATIONS = {};
