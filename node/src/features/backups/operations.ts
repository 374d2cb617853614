export const BACKUP_OPERATIONS = {};
