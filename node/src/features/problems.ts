/** The sources of the list of problems. An outer feature names its own in its `index.ts`. */

import type { Language } from "../web/ui/language.ts";
import { crawlProblems } from "./collect/crawls/problems.ts";
import { hollowRevisitProblems } from "./curate/files/hollow-revisits/hollow-items.ts";
import { translationProblems } from "./curate/languages/problems.ts";
import { erasureProblems } from "./curate/takedowns/erasures/attention.ts";
import { copyProblems } from "./federate/copies/status-items.ts";
import { holderProblems } from "./federate/holders/problems.ts";
import { mirrorProblems } from "./federate/mirrors/status-items.ts";
import { otherArchiveProblems } from "./federate/other-archives/problems.ts";
import type { FederationState } from "./operate/status/archive-state.ts";
import { copyItems, peerItems, withLostMembers } from "./operate/status/federation-items.ts";
import {
  backupItems,
  bucketItems,
  certificateItems,
  damagedItems,
  identityItems,
  volumeItems,
} from "./operate/status/node-items.ts";
import type { ProblemSource } from "./operate/status/problems.ts";
import { readDamage, readState } from "./operate/status/read-state.ts";
import { settingProblems, trashProblems, withdrawalProblems } from "./operate/status/restriction-items.ts";
import { tokenProblems } from "./operate/tokens/problems.ts";
import type { FeatureOptions } from "./options.ts";
import { OUTER } from "./outer.ts";

const SOURCES: Readonly<Record<string, ProblemSource<FeatureOptions>>> = {
  volume: (_needs, { state, language }) => volumeItems(state(), language),
  bucket: (_needs, { state, language }) => bucketItems(state(), language),
  peers: ({ groups }, { state, language }) => withLostMembers(peerItems(state(), language), groups.views(), language),
  mirrors: mirrorProblems,
  policies: (_needs, { state, language }) => copyItems(state(), language),
  copies: copyProblems,
  holders: holderProblems,
  files: async (needs, { state, signal, language }) => damagedItems(await readDamage(needs, state(), signal), language),
  backups: (_needs, { state, language }) => backupItems(state(), language),
  certificates: (_needs, { state, language }) => certificateItems(state(), language),
  identity: ({ identityExports }, { language }) => identityItems(identityExports.state(), language),
  tokens: tokenProblems,
  crawls: crawlProblems,
  revisits: hollowRevisitProblems,
  settings: settingProblems,
  translations: translationProblems,
  erasures: erasureProblems,
  trash: trashProblems,
  withdrawals: withdrawalProblems,
  "other-archives": otherArchiveProblems,
  ...Object.fromEntries(OUTER.flatMap(({ problems = {} }) => Object.entries(problems))),
};

/** Binds the sources to one reading of the list. */
export function problemSources(needs: FeatureOptions, language: Language, signal: AbortSignal) {
  let read: FederationState | undefined;
  const state = () => (read ??= readState(needs));
  return Object.entries(SOURCES).map(
    ([name, source]) => [name, () => source(needs, { language, signal, state })] as const,
  );
}
