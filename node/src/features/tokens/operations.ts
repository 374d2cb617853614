export const TOKEN_OPERATIONS = {};
