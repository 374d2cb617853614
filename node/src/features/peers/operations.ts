export const PEER_OPERATIONS = {};
