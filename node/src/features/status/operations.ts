export const STATUS_OPERATIONS = {};
