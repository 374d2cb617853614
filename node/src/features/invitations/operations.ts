export const INVITATION_OPERATIONS = {};
