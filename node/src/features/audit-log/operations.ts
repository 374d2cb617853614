export const AUDIT_LOG_OPERATIONS = {};
