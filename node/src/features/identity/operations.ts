export const IDENTITY_OPERATIONS = {};
