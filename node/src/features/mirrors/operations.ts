export const MIRROR_OPERATIONS = {};
