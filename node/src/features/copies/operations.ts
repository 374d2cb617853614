export const COPY_OPERATIONS = {};
