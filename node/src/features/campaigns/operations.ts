export const CAMPAIGN_OPERATIONS = {};
