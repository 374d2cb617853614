/**
 * Commands about peers, policies and stored files. A running node receives them through its socket; for a stopped node,
 * the command line runs them on its folder. Their names and parameters are the socket's wire format.
 */

import Type, { type Static, type TSchema } from "typebox";
import { grantsOf, ROLES } from "../../archive/caller.ts";
import type { Verification } from "../../archive/integrity/verify-all.ts";
import type { HiddenPreview, PageWithdrawal, WithdrawnBlob } from "../../archive/services/withdrawal-service.ts";
import type { CrawlService, CrawlStatus } from "../../collect/crawl/crawl-service.ts";
import { CrawlError } from "../../collect/crawl/errors.ts";
import type { SavedSession } from "../../collect/sessions/saved-sessions.ts";
import { addressProblem } from "../../contract/address-in-time.ts";
import { shownAddress } from "../../contract/federation-url.ts";
import { PageWithdrawalSchema } from "../../contract/page-withdrawal.ts";
import { CrawlConfigSchema } from "../../contract/settings/crawls.ts";
import { Sha256Hex } from "../../contract/sha256.ts";
import type { FreedRow } from "../../features/copies/freed-rows.ts";
import type { OperationInput, OperationName, OperationResult } from "../../features/operations.ts";
import { ControlError } from "../../operations/errors.ts";
import type { PersonalToken, PersonalTokens } from "../../web/login/personal-tokens.ts";
import {
  APPEARANCE_COMMANDS,
  APPEARANCE_SCHEMAS,
  type AppearanceContext,
  type AppearanceResults,
} from "./appearance-commands.ts";
import { BACKUP_COMMANDS, BACKUP_SCHEMAS, type BackupContext, type BackupResults } from "./backup-commands.ts";
import {
  CAMPAIGN_COMMANDS,
  CAMPAIGN_SCHEMAS,
  type CampaignContext,
  type CampaignResults,
} from "./campaign-commands.ts";
import {
  COLLECTION_COMMANDS,
  COLLECTION_SCHEMAS,
  type CollectionContext,
  type CollectionResults,
} from "./collection-commands.ts";
import { COPY_COMMANDS, COPY_SCHEMAS, type CopyContext, type CopyResults } from "./copy-commands.ts";
import {
  COVERAGE_COMMANDS,
  COVERAGE_SCHEMAS,
  type CoverageContext,
  type CoverageResults,
} from "./coverage-commands.ts";
import {
  FEDERATION_COMMANDS,
  FEDERATION_SCHEMAS,
  type FederationContext,
  type FederationResults,
} from "./federation-commands.ts";
import {
  INVITATION_COMMANDS,
  INVITATION_SCHEMAS,
  type InvitationContext,
  type InvitationResults,
} from "./invitation-commands.ts";
import { MIRROR_COMMANDS, MIRROR_SCHEMAS, type MirrorContext, type MirrorResults } from "./mirror-commands.ts";
import {
  OTHER_ARCHIVE_COMMANDS,
  OTHER_ARCHIVE_SCHEMAS,
  type OtherArchiveContext,
  type OtherArchiveResults,
} from "./other-archive-commands.ts";
import { QUALITY_COMMANDS, QUALITY_SCHEMAS, type QualityContext, type QualityResults } from "./quality-commands.ts";
import {
  RESEARCH_COMMANDS,
  RESEARCH_SCHEMAS,
  type ResearchContext,
  type ResearchResults,
} from "./research-commands.ts";
import { SEARCH_COMMANDS, SEARCH_SCHEMAS, type SearchContext, type SearchResults } from "./search-commands.ts";
import { SITE_COMMANDS, SITE_SCHEMAS, type SiteContext, type SiteResults } from "./site-commands.ts";
import { SOURCE_COMMANDS, SOURCE_SCHEMAS, type SourceContext, type SourceResults } from "./source-commands.ts";

export interface Elsewhere {
  /** Other collections that still have what was withdrawn. Absent from a node of an earlier release. */
  readonly stillIn?: readonly string[];
}

export interface CommandContext
  extends AppearanceContext,
    BackupContext,
    CampaignContext,
    CollectionContext,
    CopyContext,
    CoverageContext,
    QualityContext,
    SearchContext,
    SiteContext,
    SourceContext,
    ResearchContext,
    OtherArchiveContext,
    FederationContext,
    InvitationContext,
    MirrorContext {
  /** Adds the names of peers to their node ids, for the audit log. */
  readonly withNames?: (text: string) => string;
  /** Removes a file from a collection; `undefined` if the collection never held it. Throws `StorageError`. */
  readonly withdraw: (
    collection: string,
    hash: string,
    signal: AbortSignal,
  ) => Promise<(WithdrawnBlob & Elsewhere) | undefined>;
  /** Hides the captures of an address, and returns them. Throws `StorageError`. */
  readonly withdrawPage: (
    collection: string,
    page: PageWithdrawal,
    signal: AbortSignal,
  ) => Promise<HiddenPreview & Elsewhere>;
  /** Deletes a copy that enough peers keep. Returns those peers, or `undefined` if the collection lacks the file. */
  readonly free: (collection: string, hash: string, signal: AbortSignal) => Promise<readonly string[] | undefined>;
  /** Copies that `free` deleted. */
  readonly freed: (signal: AbortSignal) => Promise<readonly FreedRow[]>;
  /** Reads all stored files. */
  readonly verify: (signal: AbortSignal) => Promise<Verification>;
  readonly crawls: Pick<CrawlService, "start" | "status" | "stop" | "all" | "sessions">;
  readonly tokens: Pick<PersonalTokens, "create" | "all" | "revoke">;
  /** Records a modifying command in the log of changes. */
  readonly record: (command: string) => Promise<void>;
  /** The URL of this archive's web pages. */
  readonly webUrl: () => string;
}

const Empty = Type.Object({});

const FileParams = Type.Object({
  collection: Type.String({ minLength: 1, maxLength: 63 }),
  hash: Sha256Hex,
});

const PageParams = Type.Object({
  collection: Type.String({ minLength: 1, maxLength: 63 }),
  ...PageWithdrawalSchema.properties,
});

const { scope, browser, interact, session, limits, depth, hostLimits, delayMs, perHost, credentials } =
  CrawlConfigSchema.properties;
const NewCrawl = Type.Object({
  seed: Type.String({ minLength: 1, maxLength: 2048 }),
  moreSeeds: Type.Optional(Type.Array(Type.String({ minLength: 1, maxLength: 2048 }))),
  credentials,
  scope: Type.Optional(scope),
  browser,
  interact,
  session,
  collection: Type.Optional(Type.String({ minLength: 1, maxLength: 63 })),
  limits: Type.Optional(Type.Partial(limits)),
  depth,
  hostLimits,
  delayMs: Type.Optional(delayMs),
  perHost: Type.Optional(perHost),
  /** Nested, so that a password in the URL is not written to the log of changes. */
  proxy: Type.Optional(
    Type.Object({
      url: Type.String({ minLength: 1, maxLength: 2048 }),
      credentials: Type.Optional(Type.String({ minLength: 1, maxLength: 4096 })),
    }),
  ),
});
const SessionParams = Type.Object({ name: Type.String({ minLength: 1, maxLength: 63 }) });
/** The login is nested in an object, because top-level string parameters are written to the log of changes. */
const NewSession = Type.Object({
  ...SessionParams.properties,
  login: Type.Object({ exported: Type.String(), site: Type.Optional(Type.String()) }),
});
const NewToken = Type.Object({
  name: Type.String({ minLength: 1, maxLength: 100 }),
  role: Type.Enum([...ROLES]),
  collection: Type.Optional(Type.String({ minLength: 1, maxLength: 63 })),
  days: Type.Integer({ minimum: 1, maximum: 3650 }),
});
const TokenParams = Type.Object({ id: Type.String({ minLength: 1, maxLength: 64 }) });
const CrawlParams = Type.Object({ id: Type.String({ minLength: 1, maxLength: 63 }) });

export const COMMAND_SCHEMAS = {
  ...FEDERATION_SCHEMAS,
  ...INVITATION_SCHEMAS,
  ...MIRROR_SCHEMAS,
  ...SITE_SCHEMAS,
  ...SOURCE_SCHEMAS,
  ...RESEARCH_SCHEMAS,
  ...CAMPAIGN_SCHEMAS,
  withdraw: FileParams,
  "withdraw-page": PageParams,
  free: FileParams,
  freed: Empty,
  verify: Empty,
  "crawl-start": NewCrawl,
  "crawl-status": CrawlParams,
  "crawl-stop": CrawlParams,
  "session-save": NewSession,
  "session-list": Empty,
  "session-remove": SessionParams,
  "token-create": NewToken,
  "token-list": Empty,
  "token-revoke": TokenParams,
  "identity-export": Empty,
  ...APPEARANCE_SCHEMAS,
  ...BACKUP_SCHEMAS,
  ...COLLECTION_SCHEMAS,
  ...COPY_SCHEMAS,
  ...COVERAGE_SCHEMAS,
  ...QUALITY_SCHEMAS,
  ...SEARCH_SCHEMAS,
  ...OTHER_ARCHIVE_SCHEMAS,
} as const satisfies Readonly<Record<string, TSchema>>;

export type OldName = keyof typeof COMMAND_SCHEMAS;
export type OldParams<C extends OldName> = Static<(typeof COMMAND_SCHEMAS)[C]>;
export interface OldResults
  extends AppearanceResults,
    BackupResults,
    CampaignResults,
    CollectionResults,
    CopyResults,
    CoverageResults,
    QualityResults,
    SearchResults,
    SiteResults,
    SourceResults,
    ResearchResults,
    OtherArchiveResults,
    FederationResults,
    InvitationResults,
    MirrorResults {
  readonly withdraw: WithdrawnBlob & Elsewhere;
  /** `null` from a node of an earlier release. */
  readonly "withdraw-page": (Pick<HiddenPreview, "captures" | "isCut"> & Elsewhere) | null;
  readonly free: readonly string[];
  readonly freed: readonly FreedRow[];
  /** A read replica verifies its own files, and says so. */
  readonly verify: Verification & { readonly member?: "replica" };
  /** Its id. */
  readonly "crawl-start": string;
  readonly "crawl-status": CrawlStatus & { readonly webUrl: string };
  readonly "crawl-stop": null;
  readonly "session-save": null;
  readonly "session-list": readonly SavedSession[];
  readonly "session-remove": null;
  /** The token. */
  readonly "token-create": string;
  readonly "token-list": readonly PersonalToken[];
  readonly "token-revoke": null;
  readonly "identity-export": null;
}

type Run<C extends OldName> = (
  context: CommandContext,
  params: OldParams<C>,
  signal: AbortSignal,
) => Promise<OldResults[C]>;

const COMMANDS: { readonly [C in OldName]: Run<C> } = {
  ...FEDERATION_COMMANDS,
  ...INVITATION_COMMANDS,
  ...MIRROR_COMMANDS,
  ...SITE_COMMANDS,
  ...SOURCE_COMMANDS,
  ...RESEARCH_COMMANDS,
  ...CAMPAIGN_COMMANDS,
  withdraw: async (context, { collection, hash }, signal) => {
    const withdrawn = await context.withdraw(collection, hash, signal);
    if (withdrawn === undefined) throw new ControlError("FILE_UNKNOWN", { collection, hash });
    return withdrawn;
  },
  "withdraw-page": async ({ withdrawPage }, { collection, ...page }, signal) => {
    const problem = addressProblem(page);
    if (problem !== undefined) throw new ControlError("BAD_ADDRESS", { problem });
    const { captures, isCut, stillIn = [] } = await withdrawPage(collection, page, signal);
    return { captures, isCut, stillIn };
  },
  free: async (context, { collection, hash }, signal) => {
    const holders = await context.free(collection, hash, signal);
    if (holders === undefined) throw new ControlError("FILE_UNKNOWN", { collection, hash });
    return holders;
  },
  freed: ({ freed }, _params, signal) => freed(signal),
  verify: ({ verify }, _params, signal) => verify(signal),
  "crawl-start": ({ crawls }, request) => crawls.start(request),
  "crawl-status": async ({ crawls, webUrl }, { id }) => {
    const status = await crawls.status(id);
    if (status === undefined) throw new ControlError("CRAWL_UNKNOWN", { id });
    return { ...status, webUrl: webUrl() };
  },
  "crawl-stop": async ({ crawls }, { id }) => {
    if (await crawls.stop(id)) return null;
    throw new ControlError("CRAWL_UNKNOWN", { id });
  },
  "session-save": async ({ crawls }, { name, login }) => {
    await crawls.sessions.save(name, login.exported, login.site);
    return null;
  },
  "session-list": ({ crawls }) => crawls.sessions.list(),
  "session-remove": async ({ crawls }, { name }) => {
    if (await crawls.sessions.remove(name)) return null;
    throw new CrawlError("SESSION_UNKNOWN", { name });
  },
  "token-create": ({ tokens }, { name, role, collection, days }) =>
    tokens.create({ name, grants: grantsOf(role, collection), days, author: "" }),
  "token-list": async ({ tokens }) => tokens.all(),
  "token-revoke": async ({ tokens }, { id }) => {
    if (await tokens.revoke(id, "")) return null;
    throw new ControlError("TOKEN_UNKNOWN", { id });
  },
  // Only writes the audit log: the command line reads the key itself, so that it never crosses the socket.
  "identity-export": async () => null,
  ...APPEARANCE_COMMANDS,
  ...BACKUP_COMMANDS,
  ...COLLECTION_COMMANDS,
  ...COPY_COMMANDS,
  ...COVERAGE_COMMANDS,
  ...QUALITY_COMMANDS,
  ...SEARCH_COMMANDS,
  ...OTHER_ARCHIVE_COMMANDS,
};

/** They change nothing. */
export const READING: ReadonlySet<OldName> = new Set([
  "peer-list",
  "peer-self",
  "peer-check",
  "peer-invitations",
  "mirror-offers",
  "mirror-list",
  "mirror-show",
  "site-list",
  "source-list",
  "source-show",
  "source-check",
  "cite",
  "cite-verify",
  "export-start",
  "export-read",
  "policy-list",
  "policy-show",
  "relay-status",
  "appearance-show",
  "freed",
  "verify",
  "crawl-status",
  "session-list",
  "token-list",
  "collection-list",
  "collection-restores",
  "backup-status",
  "backup-list",
  "restore-status",
  "copies-list",
  "copies-show",
  "copies-at-risk",
  "copies-report",
  "copies-report-read",
  "coverage-start",
  "coverage-status",
  "coverage-sites",
  "coverage-remove",
  "search",
  "check-start",
  "check-status",
  "peer-list-all",
  "other-archive-check",
  "copy-list",
  "copy-show",
]);

/** @throws {ControlError} */
export async function runControlCommand<C extends OldName>(
  name: C,
  context: CommandContext,
  params: OldParams<C>,
  signal: AbortSignal,
): Promise<OldResults[C]> {
  const operands = Object.values(params).filter((value) => typeof value === "string");
  const typed = [name, ...operands.map(shownAddress)].join(" ");
  // A peer has a name only after it is added, and until it is removed.
  const before = context.withNames?.(typed) ?? typed;
  const result = await COMMANDS[name](context, params, signal);
  // Commands about invitations, mirrors, campaigns and sites write their own entries, without the secret of an invitation.
  if ([INVITATION_SCHEMAS, MIRROR_SCHEMAS, CAMPAIGN_SCHEMAS, SITE_SCHEMAS].some((group) => Object.hasOwn(group, name)))
    return result;
  if (!READING.has(name)) await context.record(before === typed ? (context.withNames?.(typed) ?? typed) : before);
  return result;
}

export type CommandName = OldName | OperationName;
export type CommandParams<C extends CommandName> = C extends OperationName ? OperationInput<C> : OldParams<C & OldName>;
export type CommandResults = {
  readonly [C in CommandName]: C extends OperationName ? OperationResult<C> : OldResults[C & OldName];
};
