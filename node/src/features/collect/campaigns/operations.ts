/** The operations on campaigns. The service writes their entries in the audit log. */

import Type, { type Static } from "typebox";
import { messageOf } from "../../../contract/coded-error.ts";
import { NodeIdSchema } from "../../../contract/documents/documents.ts";
import { SITE } from "../../../contract/settings/campaign.ts";
import { ENCODING } from "../../../contract/settings/fields.ts";
import type { PartnerEffect } from "../../../model/collections/effects.ts";
import {
  AcceptanceSchema,
  CommandSchema,
  CreationSchema,
  OptionsSchema,
  OwnTermsSchema,
  SeedChangeSchema,
  SiteQuerySchema,
} from "../../../model/crawls/campaign-requests.ts";
import { CampaignSiteSchema } from "../../../model/crawls/campaign-view.ts";
import { COMMAND_BYTES } from "../../../model/replicas/member-api.ts";
import { OperationError } from "../../../operations/errors.ts";
import type { Call, Previewed } from "../../../operations/operation.ts";
import { operationsWith } from "../../../operations/operation.ts";
import { inUnicode } from "../../../platform/url-lists/list-encoding.ts";
import { CampaignStatusSchema, OffersSchema } from "../../../protocol/campaign-status.ts";
import { downloadsWith, readReport } from "../../downloads.ts";
import { INCOMPLETE_PAGES, incompletePages } from "../crawls/incomplete-pages.ts";
import { OF_CONTRIBUTORS, requireNamedCollection } from "../crawls/permissions.ts";
import type { SeedInput } from "./campaign-service.ts";
import { seedsText } from "./downloads.ts";
import { invalid } from "./errors.ts";
import { visibleCampaigns } from "./listed.ts";
import type { FeatureNeeds } from "./needs.ts";
import { elsewhereOf, ownOmissions, unfinishedSitesOf } from "./omissions.ts";
import { authorizeChange, authorizedCreation, authorizeOptions, visibleCampaign } from "./permissions.ts";

const download = downloadsWith<FeatureNeeds>();
const operation = operationsWith<FeatureNeeds>();

/** A campaign has up to a million seeds, which are sorted and stored, or fetched from its owner. */
const SEEDS_MS = 10 * 60_000;

const name = Type.String({ maxLength: 63, description: "Name of the campaign in this archive" });
const Named = Type.Object({ name });
const Offered = { peer: NodeIdSchema, campaign: Type.String({ maxLength: 1_000, description: "Its name there" }) };
const seeds = Type.Union(
  [Type.Array(Type.String()), Type.Object({ file: Type.String(), encoding: Type.Optional(Type.String(ENCODING)) })],
  {
    description: "URLs or hosts, or the content of a list in base64",
  },
);

const CHANGING = { ...OF_CONTRIBUTORS, audit: "by-service" } as const;
const WITH_SEEDS = { ...CHANGING, timeoutMs: SEEDS_MS, maxInputBytes: COMMAND_BYTES };

function seedsIn(given: Static<typeof seeds>): SeedInput {
  try {
    return Array.isArray(given) ? given : inUnicode(Buffer.from(given.file, "base64"), given.encoding);
  } catch (error) {
    throw invalid(`the list cannot be read: ${messageOf(error)}`);
  }
}

function seedChange(method: "addSeeds" | "removeSeeds", summary: string) {
  return operation({
    ...WITH_SEEDS,
    summary,
    input: Type.Object({ name, seeds }),
    output: SeedChangeSchema,
    run: async (needs, { name, seeds }, { caller, author }) => {
      authorizeChange(needs, name, "edit", caller);
      return needs.campaigns.service[method](name, seedsIn(seeds), author);
    },
    ...(method === "removeSeeds" && { preview: seedRemovalEffects }),
  });
}

export const CAMPAIGN_OPERATIONS = {
  "campaign-list": operation.readOnly({
    ...OF_CONTRIBUTORS,
    summary: "The campaigns that this archive owns or takes part in",
    output: Type.Array(CampaignStatusSchema),
    run: async ({ campaigns }, _input, { caller }) => visibleCampaigns(campaigns, caller),
    http: {
      route: "GET /api/v1/campaigns",
      list: { name: "campaigns", keyOf: (one) => one.name, isWholeByDefault: true },
    },
  }),
  "campaign-show": operation.readOnly({
    ...OF_CONTRIBUTORS,
    summary: "The terms, progress and participants of a campaign",
    input: Named,
    output: CampaignStatusSchema,
    run: async (needs, { name }, { caller }) => visibleCampaign(needs, name, caller),
    http: "GET /api/v1/campaigns/:name",
  }),
  "campaign-sites": operation.readOnly({
    ...OF_CONTRIBUTORS,
    summary: "The sites of a campaign, sorted by name",
    input: Type.Object({ name, query: SiteQuerySchema }),
    output: Type.Object({
      total: Type.Integer({ minimum: 0, description: "Sites that match the filters." }),
      sites: Type.Array(CampaignSiteSchema),
      next: Type.Optional(Type.String({ description: "`after` for the next page." })),
    }),
    run: async (needs, { name, query }, { caller }) => {
      visibleCampaign(needs, name, caller);
      const { limit } = query;
      const { total, sites } = await needs.campaigns.sites(name, { ...query, limit: limit + 1 });
      const last = sites.length > limit ? sites[limit - 1] : undefined;
      return { total, sites: sites.slice(0, limit), ...(last && { next: last.site }) };
    },
  }),
  "campaign-omissions": operation.readOnly({
    ...OF_CONTRIBUTORS,
    summary:
      "For each page that this archive crawled in a campaign's run, what was cut short, held back or cannot be recorded",
    input: Type.Object({
      name,
      site: Type.Optional(Type.String({ ...SITE, description: "Only the pages of this site" })),
      ...INCOMPLETE_PAGES.input,
    }),
    output: Type.Object({
      ...INCOMPLETE_PAGES.output,
      unlisted: Type.Optional(
        Type.Integer({
          minimum: 1,
          description:
            "Incomplete or unfetched URLs of any site that this archive has reported and the list lacks, as after a restore. Only on the first page",
        }),
      ),
      unfinishedSites: Type.Optional(
        Type.Integer({
          minimum: 1,
          description: "Sites that are not crawled to their end, and may lack more than is listed",
        }),
      ),
      elsewhere: Type.Array(Type.Object({ nodeId: NodeIdSchema, incomplete: Type.Integer({ minimum: 1 }) }), {
        description: "The other participants that have incomplete or unfetched URLs, on any site. Each lists its own",
      }),
    }),
    run: async (needs, { name, site, ...page }, { caller, signal }) => {
      const status = visibleCampaign(needs, name, caller);
      const own = await incompletePages((query) => ownOmissions(needs, status, { ...query, site }, signal), page);
      return { ...own, elsewhere: elsewhereOf(status), unfinishedSites: unfinishedSitesOf(status) };
    },
    http: "GET /api/v1/campaigns/:name/omissions",
  }),
  "campaign-seeds": download({
    ...OF_CONTRIBUTORS,
    summary: "Open the list of a campaign's seeds",
    input: Type.Object({ name, isPending: Type.Boolean({ description: "Only those that wait for approval" }) }),
    open: async (needs, { name, isPending }, { caller, signal }) => {
      visibleCampaign(needs, name, caller);
      const pages = needs.campaigns.service.seeds(name, signal, isPending ? "pending" : undefined);
      return { fileName: `${name}.txt`, parts: seedsText(pages) };
    },
  }),
  "campaign-offered-seeds": download({
    role: "administrator",
    summary: "Open the list of an offered campaign's seeds",
    input: Type.Object(Offered),
    open: async ({ campaigns }, { peer, campaign }, { signal }) => ({
      fileName: `${campaign}.txt`,
      parts: seedsText(campaigns.service.offeredSeeds({ owner: peer, campaign }, signal)),
    }),
  }),
  "campaign-seeds-read": readReport,
  "campaign-offers": operation.readOnly({
    summary: "The campaigns to which peers invite this archive",
    input: Type.Object({ peer: Type.Optional(NodeIdSchema) }),
    output: OffersSchema,
    run: ({ campaigns }, { peer }, { signal }) => campaigns.offers(signal, peer),
    http: "GET /api/v1/campaign-offers",
  }),
  "campaign-create": operation({
    ...WITH_SEEDS,
    summary: "Create a campaign",
    description:
      "Over HTTP, `collection` defaults to the first that the caller may write to, and `networks` to `public`. Only " +
      "administrators can invite peers and allow other networks.",
    input: Type.Object({ creation: CreationSchema, seeds }),
    output: Type.Object({ name, ...SeedChangeSchema.properties }),
    run: async (needs, { creation, seeds }, { caller, author, isLocal }) => {
      requireNamedCollection(needs, creation, caller);
      const allowed = isLocal ? creation : authorizedCreation(needs, creation, caller);
      return needs.campaigns.create(allowed, seedsIn(seeds), author);
    },
  }),
  "campaign-set": operation({
    ...CHANGING,
    summary: "Change settings of a campaign",
    input: Type.Object({ name, options: OptionsSchema }),
    run: async (needs, { name, options }, { caller, author }) => {
      authorizeChange(needs, name, "edit", caller);
      authorizeOptions(options, caller);
      await needs.campaigns.edit(name, options, author);
    },
  }),
  "campaign-add-seeds": seedChange("addSeeds", "Add seeds to a campaign"),
  "campaign-remove-seeds": seedChange("removeSeeds", "Remove seeds, or whole sites, from a campaign"),
  "campaign-change": operation({
    ...CHANGING,
    summary: "Pause, stop, start, retry or continue a campaign, invite peers, or assign sites",
    input: Type.Object({ name, command: CommandSchema }),
    run: async (needs, { name, command }, { caller, author }) => {
      authorizeChange(needs, name, command.action, caller);
      await needs.campaigns.command(name, command, author);
    },
    preview: async (needs, { name, command: { action, peers = [] } }, { caller }) => {
      authorizeChange(needs, name, action, caller);
      if (action !== "uninvite") throw new OperationError("NO_PREVIEW", {});
      const current = (id: string) => needs.federation.settings.currentId(id);
      const invited = needs.campaigns.service.checkDeletion(name).map(current);
      const leaving = invited.filter((id) => peers.map(current).includes(id));
      if (leaving.length === 0) return { canUndo: true };
      return { ...ending(needs, `these invitations to ${name}`, leaving, "stops-crawling"), canUndo: true };
    },
  }),
  "campaign-delete": operation({
    ...CHANGING,
    summary: "Delete a campaign that this archive owns",
    input: Named,
    run: async (needs, { name }, { caller, author }) => {
      authorizeChange(needs, name, "delete", caller);
      await needs.campaigns.service.change(name, { action: "delete" }, author);
    },
    preview: async (needs, { name }, { caller }) => {
      authorizeChange(needs, name, "delete", caller);
      return ending(needs, name, needs.campaigns.service.checkDeletion(name), "stops-crawling");
    },
  }),
  // Taking part makes this archive fetch what another one chooses, so these four are for administrators.
  "campaign-accept": operation({
    summary: "Take part in an offered campaign",
    input: Type.Object({ ...Offered, acceptance: AcceptanceSchema }),
    output: name,
    timeoutMs: SEEDS_MS,
    run: ({ campaigns }, { peer, campaign, acceptance }, { author, signal }) =>
      campaigns.service.accept({ ...acceptance, peer, campaign }, author, signal),
    audit: "by-service",
  }),
  "campaign-approve": operation({
    summary: "Approve new seeds and wider terms",
    input: Type.Object({
      name,
      digest: Type.Optional(
        Type.String({ maxLength: 64, description: "`pending.digest` of the campaign. Absent: whatever waits" }),
      ),
    }),
    run: ({ campaigns }, { name, digest }, { author }) => campaigns.service.approve(name, digest, author),
    audit: "by-service",
  }),
  "campaign-set-terms": operation({
    summary: "Replace the limits of this archive in the campaign of a peer",
    input: Type.Object({ name, terms: OwnTermsSchema }),
    run: ({ campaigns }, { name, terms }, { author }) => campaigns.setTerms(name, terms, author),
    audit: "by-service",
  }),
  "campaign-leave": operation({
    summary: "Leave the campaign of a peer",
    input: Named,
    run: ({ campaigns }, { name }, { author }) => campaigns.service.leave(name, author),
    preview: async (needs, { name }) => ending(needs, name, [needs.campaigns.service.checkLeaving(name)], "reassigns"),
    audit: "by-service",
  }),
};

async function seedRemovalEffects(needs: FeatureNeeds, { name }: { name: string }, call: Call): Promise<Previewed> {
  authorizeChange(needs, name, "edit", call.caller);
  const invited = needs.campaigns.service.checkDeletion(name);
  return { ...ending(needs, `the matching seeds of ${name}`, invited, "stops-crawling"), canUndo: true };
}

function ending(
  { federation }: FeatureNeeds,
  subject: string,
  peers: readonly string[],
  effect: PartnerEffect["effect"],
): Previewed {
  const partners = peers.map((nodeId) => ({ nodeId, name: federation.names.of(nodeId), effect }));
  return { partners, notes: [{ code: "entry-removed", subject }, { code: "copies-kept" }], canUndo: false };
}
