/**
 * What a participant has approved. It is one version, because seeds and terms say since when they apply. A participant
 * checks those claims against the definition that it had before. Pure, except for reading blocks.
 */
import { hash } from "node:crypto";
import { canonicalJson } from "../../../../contract/cryptography/canonical-json.ts";
import type { Participation } from "../../../../contract/settings/participations.ts";
import { PackedSet } from "../../../../platform/limits/packed-set.ts";
import type { CampaignDefinition } from "../../../../protocol/campaign.ts";
import { lineTexts, parseLine } from "../../../../protocol/campaign-seeds.ts";
import { widenedTerms } from "../../../../protocol/campaign-terms.ts";
import type { PendingChanges } from "../campaign-service.ts";
import type { LocalState, StoredCampaign } from "./definition-store.ts";

/** Identifies what a person approves. */
export const digestOf = ({ id, terms, seeds, started }: CampaignDefinition): string =>
  hash("sha256", canonicalJson({ id, terms, blocks: seeds.blocks, started }));

export const approvalOf = ({ version, terms }: CampaignDefinition): LocalState => ({
  approved: version,
  approvedTerms: terms,
});

/** Steps are exempt from the safety rules, so an administrator has to see them first. */
export function hasNewSteps({ terms }: CampaignDefinition, { approvedTerms }: LocalState = {}): boolean {
  return widenedTerms(approvedTerms ?? { ...terms, steps: [] }, terms).includes("steps");
}

export function isApprovedInAdvance(
  { acceptChanges, acceptSteps }: Participation,
  { definition, local }: Pick<StoredCampaign, "definition" | "local">,
): boolean {
  return acceptChanges === true && (acceptSteps === true || !hasNewSteps(definition, local));
}

/** The approval that carries over to a later definition. None does if the owner has backdated an addition. */
export async function carriedApproval(
  before: Pick<StoredCampaign, "definition" | "local">,
  next: CampaignDefinition,
  blockOf: (hash: string) => Promise<string>,
): Promise<LocalState> {
  const { definition, local } = before;
  const { approved = 0, approvedTerms } = local;
  if (approvedTerms === undefined || next.id !== definition.id) return {};
  const areTermsApproved = next.terms_since <= approved;
  if (areTermsApproved && widenedTerms(approvedTerms, next.terms).length > 0) return {};
  if (hasUndeclaredRun(definition, next) || (await hasBackdatedSeed(definition, next, blockOf))) return {};
  return { approved, approvedTerms: areTermsApproved ? next.terms : approvedTerms };
}

function hasUndeclaredRun(before: CampaignDefinition, { created, started, terms_since }: CampaignDefinition): boolean {
  if (created !== before.created) return true;
  return started !== before.started && (started <= before.version || terms_since <= before.version);
}

async function hasBackdatedSeed(
  before: CampaignDefinition,
  next: CampaignDefinition,
  blockOf: (hash: string) => Promise<string>,
): Promise<boolean> {
  const [old, present] = [new Set(before.seeds.blocks), new Set(next.seeds.blocks)];
  using known = new PackedSet();
  for (const block of [...old].filter((one) => !present.has(one)))
    for (const line of lineTexts(await blockOf(block))) known.add(line);
  const isBackdated = (line: string) => parseLine(line).since <= before.version && !known.has(line);
  for (const block of [...present].filter((one) => !old.has(one)))
    if (lineTexts(await blockOf(block)).some(isBackdated)) return true;
  return false;
}

const pending = new WeakMap<StoredCampaign, { readonly found: PendingChanges | undefined }>();

export function pendingChanges(stored: StoredCampaign): PendingChanges | undefined {
  const known = pending.get(stored) ?? { found: findPending(stored) };
  pending.set(stored, known);
  return known.found;
}

function findPending({ definition, local, sites }: StoredCampaign): PendingChanges | undefined {
  const { approved = 0, approvedTerms } = local;
  const count = sites.size - sites.countUpTo(approved);
  if (definition.deleted === true || (count === 0 && definition.terms_since <= approved)) return undefined;
  const run = definition.started > approved ? (["new-run"] as const) : [];
  const first = hasNewSteps(definition) ? (["scope", "steps"] as const) : (["scope"] as const);
  const terms = approvedTerms === undefined ? first : [...widenedTerms(approvedTerms, definition.terms), ...run];
  return { sites: count, terms, ...(approvedTerms && { approvedTerms }), digest: digestOf(definition) };
}
