export const EXPORT_OPERATIONS = {};
