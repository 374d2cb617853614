export const ARCHIVE_COPY_OPERATIONS = {};
