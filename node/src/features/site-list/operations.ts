export const SITE_OPERATIONS = {};
