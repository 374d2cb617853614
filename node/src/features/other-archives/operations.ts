export const OTHER_ARCHIVE_OPERATIONS = {};
