/** The actions on trials, which operations and pages share. */
export const TRIAL_ACTIONS = ["keep", "discard", "start"] as const;
export type TrialAction = (typeof TRIAL_ACTIONS)[number];
