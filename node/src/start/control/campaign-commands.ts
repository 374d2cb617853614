/** The commands about campaigns. The service writes their entries in the audit log. */
import Type, { type Static } from "typebox";
import type { SeedChange } from "../../collect/campaigns/campaign-service.ts";
import type { CampaignConsole } from "../../collect/campaigns/console/campaign-console.ts";
import {
  AcceptanceSchema,
  CommandSchema,
  CreationSchema,
  OptionsSchema,
  OwnTermsSchema,
  SiteQuerySchema,
} from "../../contract/campaign-requests.ts";
import type { CampaignSitePage } from "../../contract/campaign-view.ts";
import { NodeIdSchema } from "../../contract/documents.ts";
import { seedsText } from "../../features/campaigns/downloads.ts";
import { ControlError } from "../../operations/errors.ts";
import type { ReportReaders } from "../../operations/report-readers.ts";
import type { CampaignStatus, Offers } from "../../protocol/campaign-status.ts";

export interface CampaignContext {
  /** Absent when no node runs. */
  readonly campaigns?: { readonly console: CampaignConsole; readonly lists: ReportReaders };
}

const name = Type.String({ maxLength: 1_000 });
const Named = Type.Object({ name });
/** URLs, or a file in base64. */
const seeds = Type.Union([Type.Array(Type.String()), Type.Object({ file: Type.String() })]);
const Offered = { peer: NodeIdSchema, campaign: name };

export const CAMPAIGN_SCHEMAS = {
  "campaign-list": Type.Object({}),
  "campaign-show": Named,
  "campaign-sites": Type.Object({ name, query: SiteQuerySchema }),
  "campaign-seeds": Type.Object({ name, isPending: Type.Boolean() }),
  "campaign-offered-seeds": Type.Object(Offered),
  "campaign-seeds-read": Type.Object({ id: Type.String({ maxLength: 64 }) }),
  "campaign-offers": Type.Object({ peer: Type.Optional(NodeIdSchema) }),
  "campaign-create": Type.Object({ creation: CreationSchema, seeds }),
  "campaign-set": Type.Object({ name, options: OptionsSchema }),
  "campaign-add-seeds": Type.Object({ name, seeds }),
  "campaign-remove-seeds": Type.Object({ name, seeds }),
  "campaign-change": Type.Object({ name, command: CommandSchema }),
  "campaign-delete": Named,
  "campaign-accept": Type.Object({ ...Offered, acceptance: AcceptanceSchema }),
  "campaign-approve": Type.Object({ name, digest: Type.Optional(Type.String({ maxLength: 64 })) }),
  "campaign-set-terms": Type.Object({ name, terms: OwnTermsSchema }),
  "campaign-leave": Named,
} as const;

export interface CampaignResults {
  readonly "campaign-list": readonly CampaignStatus[];
  readonly "campaign-show": CampaignStatus;
  readonly "campaign-sites": CampaignSitePage;
  /** These two return the id for `campaign-seeds-read`. */
  readonly "campaign-seeds": string;
  readonly "campaign-offered-seeds": string;
  /** The next lines; `null` after the last. */
  readonly "campaign-seeds-read": string | null;
  readonly "campaign-offers": Offers;
  readonly "campaign-create": SeedChange & { readonly name: string };
  readonly "campaign-set": null;
  readonly "campaign-add-seeds": SeedChange;
  readonly "campaign-remove-seeds": SeedChange;
  readonly "campaign-change": null;
  readonly "campaign-delete": null;
  /** The local name. */
  readonly "campaign-accept": string;
  readonly "campaign-approve": null;
  readonly "campaign-set-terms": null;
  readonly "campaign-leave": null;
}

type Run<C extends keyof CampaignResults> = (
  context: CampaignContext,
  params: Static<(typeof CAMPAIGN_SCHEMAS)[C]>,
  signal: AbortSignal,
) => Promise<CampaignResults[C]>;

/** A list outlives the command that opens it. */
const LIST_MS = 3_600_000;
const noResult = (): null => null;
const inputOf = (given: Static<typeof seeds>) => (Array.isArray(given) ? given : Buffer.from(given.file, "base64"));

function running({ campaigns }: CampaignContext): NonNullable<CampaignContext["campaigns"]> {
  if (campaigns !== undefined) return campaigns;
  throw new ControlError("REFUSED", { message: "campaigns need a running node, and none runs on this folder" });
}
const consoleOf = (context: CampaignContext) => running(context).console;
const serviceOf = (context: CampaignContext) => consoleOf(context).service;

export const CAMPAIGN_COMMANDS: { readonly [C in keyof CampaignResults]: Run<C> } = {
  "campaign-list": async (context) => consoleOf(context).all(),
  "campaign-show": async (context, params) => consoleOf(context).status(params.name),
  "campaign-sites": async (context, params) => consoleOf(context).sites(params.name, params.query),
  "campaign-seeds": async (context, params) => {
    const only = params.isPending ? "pending" : undefined;
    const pages = serviceOf(context).seeds(params.name, AbortSignal.timeout(LIST_MS), only);
    return running(context).lists.open(seedsText(pages));
  },
  "campaign-offered-seeds": async (context, { peer, campaign }) => {
    const pages = serviceOf(context).offeredSeeds({ owner: peer, campaign }, AbortSignal.timeout(LIST_MS));
    return running(context).lists.open(seedsText(pages));
  },
  "campaign-seeds-read": async (context, { id }) => running(context).lists.read(id),
  "campaign-offers": async (context, { peer }, signal) => consoleOf(context).offers(signal, peer),
  "campaign-create": async (context, params) => consoleOf(context).create(params.creation, inputOf(params.seeds), ""),
  "campaign-set": async (context, params) => consoleOf(context).edit(params.name, params.options, "").then(noResult),
  "campaign-add-seeds": async (context, params) => serviceOf(context).addSeeds(params.name, inputOf(params.seeds), ""),
  "campaign-remove-seeds": async (context, params) =>
    serviceOf(context).removeSeeds(params.name, inputOf(params.seeds), ""),
  "campaign-change": async (context, params) =>
    consoleOf(context).command(params.name, params.command, "").then(noResult),
  "campaign-delete": async (context, params) =>
    serviceOf(context).change(params.name, { action: "delete" }, "").then(noResult),
  "campaign-accept": async (context, { peer, campaign, acceptance }, signal) =>
    serviceOf(context).accept({ ...acceptance, peer, campaign }, "", signal),
  "campaign-approve": async (context, params) =>
    serviceOf(context).approve(params.name, params.digest, "").then(noResult),
  "campaign-set-terms": async (context, params) =>
    consoleOf(context).setTerms(params.name, params.terms, "").then(noResult),
  "campaign-leave": async (context, params) => serviceOf(context).leave(params.name, "").then(noResult),
};
