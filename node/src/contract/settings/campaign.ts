/** The member `campaign` of a crawl: the archives that its owner invites, and how the work is divided. */
import Type, { type Static } from "typebox";
import { Sha256Hex } from "../cryptography/sha256.ts";
import type { FieldProblem, Members } from "./entry-kind.ts";
import { NAME } from "./fields.ts";

export const CAMPAIGN_LIMITS = {
  seeds: 1_000_000,
  /** Of all seed blocks. */
  seedBytes: 128 * 1024 ** 2,
  invited: 64,
  /** Sites in `assign`, and in `browserSites`. */
  listedSites: 1_000,
  capacity: 256,
} as const;

export const CAMPAIGN_DEFAULTS = { capacity: 8, leaseSeconds: 600 } as const;

/** A registered domain or an address, as in the host of a URL. */
export const SITE = { pattern: "^([-a-z0-9._]+|\\[[0-9a-f:]+\\])$", maxLength: 255 };

/** The owner of a campaign without an overall limit stores this number. */
export const NO_LIMIT = Number.MAX_SAFE_INTEGER;

export const CampaignSettingSchema = Type.Object(
  {
    invite: Type.Optional(
      Type.Array(Sha256Hex, {
        maxItems: CAMPAIGN_LIMITS.invited,
        description: "Node ids of the archives that may take part. Each is invited while it is a trusted peer.",
        "x-absent": "none",
      }),
    ),
    group: Type.Optional(
      Type.String({
        ...NAME,
        description: "A group of this archive. Up to 64 members are invited while they are approved here.",
        "x-absent": "none",
      }),
    ),
    capacity: Type.Optional(
      Type.Integer({
        minimum: 0,
        maximum: CAMPAIGN_LIMITS.capacity,
        description:
          "Sites that this archive crawls at a time. Its share of the work is proportional. 0: it only coordinates.",
        "x-absent": String(CAMPAIGN_DEFAULTS.capacity),
      }),
    ),
    assign: Type.Optional(
      Type.Record(Type.String(), Sha256Hex, {
        maxProperties: CAMPAIGN_LIMITS.listedSites,
        description: "Node id of the archive that crawls a site, by site, such as `example.org`.",
        "x-absent": "sites are divided by capacity",
      }),
    ),
    browserSites: Type.Optional(
      Type.Array(Type.String(SITE), {
        maxItems: CAMPAIGN_LIMITS.listedSites,
        description: "Sites that need a browser. With `browser`, all do.",
        "x-absent": "none",
      }),
    ),
    leaseSeconds: Type.Optional(
      Type.Integer({
        minimum: 5,
        maximum: 7 * 86_400,
        description: "How long a participant that does not respond keeps its sites.",
        "x-absent": String(CAMPAIGN_DEFAULTS.leaseSeconds),
      }),
    ),
  },
  {
    description: "Makes the crawl a campaign, whose sites are divided among the invited archives that accept it.",
    "x-absent": "this node crawls all sites",
  },
);
export type CampaignSetting = Static<typeof CampaignSettingSchema>;

const SITE_NAME = new RegExp(SITE.pattern);
export const isSiteName = (text: string): boolean => text.length <= SITE.maxLength && SITE_NAME.test(text);

export function campaignProblem(crawl: {
  readonly campaign?: CampaignSetting;
  readonly share?: string;
}): FieldProblem | undefined {
  if (crawl.campaign === undefined) return undefined;
  if (crawl.share !== undefined) return { path: "/share", problem: "use either `campaign` or `share`" };
  const isValid = Object.keys(crawl.campaign.assign ?? {}).every(isSiteName);
  return isValid ? undefined : { path: "/campaign/assign", problem: "name sites in lower case, such as example.org" };
}

/** An invalid entry can uninvite archives, but invite none. */
export function restrictedCampaign(valid: CampaignSetting, written: unknown): CampaignSetting {
  const { invite, group } = (written ?? {}) as Members;
  const { group: _group, ...others } = valid;
  const kept = group === valid.group ? valid : others;
  return Array.isArray(invite) ? { ...kept, invite: (valid.invite ?? []).filter((id) => invite.includes(id)) } : kept;
}

export interface GroupMembers {
  /** Node ids of the other members of a group that this archive trusts. */
  readonly approvedIn: (group: string) => readonly string[];
}

/** Node ids: first those that it names, then the members of its group. */
export function invitedBy(campaign: CampaignSetting | undefined, { approvedIn }: GroupMembers): readonly string[] {
  const { invite = [], group } = campaign ?? {};
  return group === undefined ? invite : [...new Set([...invite, ...approvedIn(group)])];
}
