/**
 * The definition of a campaign: what its owner asks the invited archives to crawl. It is signed with the owner's service
 * key, and passed on unchanged by participants. It does not expire, because they continue while the owner is away. Pure.
 */

import type { KeyObject } from "node:crypto";
import Type, { type Static } from "typebox";
import { TIME_ZONE } from "../contract/config/time-zone.ts";
import { DOMAINS } from "../contract/cryptography/domains.ts";
import { Sha256Hex } from "../contract/cryptography/sha256.ts";
import { signValue } from "../contract/cryptography/signature.ts";
import { DelegationSchema } from "../contract/identity/delegation.ts";
import { recordedId } from "../contract/identity/recorded-id.ts";
import { CAMPAIGN_LIMITS, SITE } from "../contract/settings/campaign.ts";
import { BOUND_SCHEMAS, byOption, CAPTURE_SWITCHES } from "../contract/settings/capture-options.ts";
import { CrawlConfigSchema } from "../contract/settings/crawls.ts";
import { NAME, SCHEDULE } from "../contract/settings/fields.ts";
import { asTerms } from "../model/crawls/capture-terms.ts";
import { admissionTag } from "./collection-record.ts";
import { ASFP_LIMITS } from "./limits.ts";
import { ownerStatementFlaw } from "./owner-statement.ts";

export const DEFINITION_LIMITS = { bytes: 2 * 1024 ** 2, ancestors: 64, blocks: 8_192 } as const;

/** A campaign on the wire. */
export interface CampaignRef {
  /** Node id. */
  readonly owner: string;
  /** The name of the crawl at the owner. */
  readonly campaign: string;
}

/** Epoch milliseconds. Versions are such times too. */
const Time = Type.Integer({ minimum: 0, maximum: 8.64e15 });
const Positive = Type.Integer({ minimum: 1 });
const Site = Type.String(SITE);
const Signature = Type.String({ maxLength: 128 });
const { steps, exclude, hostLimits } = CrawlConfigSchema.properties;

const STATEMENT = {
  owner: recordedId<"document">(),
  campaign: Type.String(NAME),
  /** Increases with every definition: the time of signing, or one more than the last version. */
  version: Time,
  /** Names the service key that signs. */
  delegation: DelegationSchema,
};

/** What is fetched from each site, how fast and how often. Making any of it wider needs the participants' approval. */
const TermsSchema = Type.Object({
  /** The owner's collection, into which the files go. */
  collection: Type.String(NAME),
  scope: Type.Enum(["Page", "Prefix", "Host", "Domain"]),
  ...asTerms({ ...BOUND_SCHEMAS, ...byOption(CAPTURE_SWITCHES, () => Type.Optional(Type.Boolean())) }),
  exclude,
  steps,
  /** Present only if controls are not tried, so that participants which do not know it can take part otherwise. */
  interact: Type.Optional(Type.Boolean()),
  schedule: Type.Optional(Type.String(SCHEDULE)),
  /** Present only if it is not UTC, so that participants which do not know it can take part otherwise. */
  time_zone: Type.Optional(Type.String(TIME_ZONE)),
  /** Of each participant in each run, unless it has its own. */
  limits: Type.Object({ pages: Positive, bytes: Positive, seconds: Positive }),
  host_limits: hostLimits,
  delay_ms: Type.Integer({ minimum: 0 }),
  per_host: Type.Integer({ minimum: 1, maximum: 16 }),
});
export type CampaignTerms = Static<typeof TermsSchema>;

const ArchiveSchema = Type.Object({
  node_id: recordedId<"document">(),
  /** As the owner calls it. */
  name: Type.Optional(Type.String({ maxLength: ASFP_LIMITS.peerTextChars })),
  addresses: Type.Array(Type.String({ maxLength: ASFP_LIMITS.urlChars }), { maxItems: 8 }),
});
export type InvitedArchive = Static<typeof ArchiveSchema>;

const DefinitionSchema = Type.Object({
  ...STATEMENT,
  /** Random, and the same in all versions. A campaign that is created again under the same name has another one. */
  id: Type.String({ pattern: "^[0-9a-f]{32}$" }),
  /** The latest versions from which this one descends. */
  ancestors: Type.Array(Time, { maxItems: DEFINITION_LIMITS.ancestors }),
  /** Without the owner. */
  invited: Type.Array(ArchiveSchema, { maxItems: CAMPAIGN_LIMITS.invited }),
  terms: TermsSchema,
  /** The version in which the terms last became wider or a run was started. Never 0, which approves nothing. */
  terms_since: Type.Integer({ minimum: 1, maximum: 8.64e15 }),
  seeds: Type.Object({
    count: Type.Integer({ minimum: 0, maximum: CAMPAIGN_LIMITS.seeds }),
    sites: Type.Integer({ minimum: 0, maximum: CAMPAIGN_LIMITS.seeds }),
    blocks: Type.Array(Sha256Hex, { maxItems: DEFINITION_LIMITS.blocks }),
  }),
  /** All sites need a browser, or the listed ones. `since`: the version in which the site was listed. */
  browser: Type.Boolean(),
  browser_sites: Type.Array(Type.Object({ site: Site, since: Time }), { maxItems: CAMPAIGN_LIMITS.listedSites }),
  /** Set by a person. `since`: the version in which the site was last assigned. */
  assigned: Type.Array(Type.Object({ site: Site, node_id: recordedId<"document">(), since: Time }), {
    maxItems: CAMPAIGN_LIMITS.listedSites,
  }),
  lease_seconds: Type.Integer({ minimum: 5, maximum: 7 * 86_400 }),
  /** The first version. */
  created: Time,
  /** The version that created the campaign, or in which a person last started it again. Scheduled runs follow it. */
  started: Time,
  /** The run of `started` writes revisit records for unchanged content, as scheduled runs do. */
  only_changes: Type.Optional(Type.Boolean()),
  /** The version in which a person last stopped it. Runs that began earlier have ended. */
  stopped: Type.Optional(Time),
  /** The version in which a person last asked to retry failures. */
  retried: Type.Optional(Time),
  /** The version in which a person last asked to continue the pages that were cut short. */
  continued: Type.Optional(Time),
  paused: Type.Boolean(),
  /** The owner has it in a file or a manifest, so a restored owner does not create it again from this definition. */
  declared: Type.Boolean(),
  /** It has no seeds then. */
  deleted: Type.Optional(Type.Boolean()),
  /** Names of later additions without which a participant would fetch too much. */
  critical: Type.Optional(Type.Array(Type.String({ maxLength: 64 }), { maxItems: 32 })),
});
export type CampaignDefinition = Static<typeof DefinitionSchema>;

/** Tells a former participant that it is no longer invited, and nothing else of the definition with the same version. */
export const CampaignNoticeSchema = Type.Object({
  notice: Type.Object({
    ...STATEMENT,
    /** `admissionTag` of each invited archive. */
    admitted: Type.Array(Sha256Hex, { maxItems: CAMPAIGN_LIMITS.invited }),
  }),
  sig: Signature,
});
export type CampaignNotice = Static<typeof CampaignNoticeSchema>;

export const SignedDefinitionSchema = Type.Object({
  definition: DefinitionSchema,
  /** base64url Ed25519 signature of the service key, domain `DOMAINS.campaign`. */
  sig: Signature,
  notice: CampaignNoticeSchema,
});
export type SignedDefinition = Static<typeof SignedDefinitionSchema>;

export function signDefinition(definition: CampaignDefinition, serviceKey: KeyObject): SignedDefinition {
  const { owner, campaign, version, delegation, invited } = definition;
  const admitted = invited.map(({ node_id }) => admissionTag(definition, node_id)).toSorted();
  const notice = { owner, campaign, version, delegation, admitted };
  return {
    definition,
    sig: signValue(DOMAINS.campaign, definition, serviceKey),
    notice: { notice, sig: signValue(DOMAINS.campaignNotice, notice, serviceKey) },
  };
}

/** @returns why the definition is invalid; `undefined` if its owner has signed it */
export function definitionFlaw({ definition, sig, notice }: SignedDefinition, nowMs: number): string | undefined {
  const flaw = ownerStatementFlaw(DOMAINS.campaign, definition, sig, { nowMs, maxBytes: DEFINITION_LIMITS.bytes });
  if (flaw !== undefined) return flaw;
  const { owner, campaign, version } = notice.notice;
  const isSame = owner === definition.owner && campaign === definition.campaign && version === definition.version;
  return isSame ? campaignNoticeFlaw(notice, nowMs) : "its notice belongs to another definition";
}

export function campaignNoticeFlaw({ notice, sig }: CampaignNotice, nowMs: number): string | undefined {
  return ownerStatementFlaw(DOMAINS.campaignNotice, notice, sig, { nowMs, maxBytes: DEFINITION_LIMITS.bytes });
}

/**
 * Whether a participant may crawl a site. Everyone can compute it from the version that the participant reports.
 *
 * @param approved - the last version that the participant has approved
 * @param siteSince - the version in which the site last got a seed
 */
export function isApproved(
  { terms_since }: Pick<CampaignDefinition, "terms_since">,
  approved: number,
  siteSince: number,
): boolean {
  return approved >= Math.max(terms_since, siteSince);
}

/** Whether its owner knew that version when it signed this one. An owner that was restored from a backup may not. */
export function descendsFrom(
  { version, ancestors }: Pick<CampaignDefinition, "version" | "ancestors">,
  earlier: number,
): boolean {
  if (earlier === version || ancestors.includes(earlier)) return true;
  return ancestors.length === DEFINITION_LIMITS.ancestors && earlier < Math.min(...ancestors);
}
