export const LOGIN_ROLE_OPERATIONS = {};
