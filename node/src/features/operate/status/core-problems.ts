/** The sources of problems of the core, which belong to no other feature. */
import { copyItems, peerItems, withLostMembers } from "./federation-items.ts";
import type { FeatureNeeds } from "./needs.ts";
import { backupItems, bucketItems, certificateItems, damagedItems, identityItems, volumeItems } from "./node-items.ts";
import type { ProblemSource } from "./problems.ts";
import { readDamage } from "./read-state.ts";

type Source = ProblemSource<FeatureNeeds>;

export const volumeProblems: Source = (_needs, { state, language }) => volumeItems(state(), language);
export const bucketProblems: Source = (_needs, { state, language }) => bucketItems(state(), language);
export const peerProblems: Source = ({ groups }, { state, language }) =>
  withLostMembers(peerItems(state(), language), groups.views(), language);
export const policyProblems: Source = (_needs, { state, language }) => copyItems(state(), language);
export const fileProblems: Source = async (needs, { state, signal, language }) =>
  damagedItems(await readDamage(needs, state(), signal), language);
export const backupProblems: Source = (_needs, { state, language }) => backupItems(state(), language);
export const certificateProblems: Source = (_needs, { state, language }) => certificateItems(state(), language);
export const identityProblems: Source = ({ identityExports }, { language }) =>
  identityItems(identityExports.state(), language);
