/** What the `index.ts` of a feature declares. `docs/internals/add-a-feature.md` describes how to add one. */

import type { FastifyPluginAsync } from "fastify";
import type { Registry } from "prom-client";
import type { AccessPolicy } from "../archive/access.ts";
import type { ArchiveServices, IntakeService } from "../archive/archive.ts";
import type { AuditLogService } from "../archive/edits/audit-log.ts";
import type { SecretStore } from "../archive/secrets/secret-store.ts";
import type { Withheld } from "../archive/withdrawals/withheld.ts";
import type { BrowserLimit } from "../collect/browser/browser-limit.ts";
import type { CrawlLifecycle } from "../collect/crawl/lifecycle/crawl-lifecycle.ts";
import type { SiteRuns } from "../collect/site-care/site-runs.ts";
import type { NodeConfig } from "../contract/config/config-schema.ts";
import type { PresentNodeId } from "../contract/identity/present-id.ts";
import type { GossipComponents } from "../federation/create-gossip.ts";
import type { Peering } from "../federation/create-peering.ts";
import type { SearchComponents } from "../federation/create-search.ts";
import type { Documents } from "../federation/documents/create-documents.ts";
import type { NodeIdentity } from "../federation/identity/node-identity.ts";
import type { Mirrors } from "../federation/mirrors/follow/mirrors.ts";
import type { CollectionRecords } from "../federation/mirrors/records/interfaces.ts";
import type { Sync } from "../federation/sync/sync.ts";
import type { AnyOperation } from "../operations/operation.ts";
import type { NodeState } from "../platform/lifecycle/node-state.ts";
import type { Logger } from "../platform/observability/logging.ts";
import type { LeafSearchRoutesOptions } from "./federate/peer-api/search.ts";
import type { OnAnyMember, Routes } from "./member-routes.ts";
import type { DecisionSource } from "./operate/decisions/decision.ts";
import type { ProblemSource } from "./operate/status/problems.ts";
import type { Given, ServiceNames } from "./services.ts";

/** Only the listeners that peers call on the primary have these. */
export type PeerRoutes = FastifyPluginAsync<LeafSearchRoutesOptions>;

/** Each name is unique among the parts of its kind in all features. */
type Named<Part> = Readonly<Record<string, Part>>;
/** Uses `import()`, so that an idle archive does without the code. */
type Lazy<Part> = () => Promise<Part>;

interface Feature<Needs, RouteNeeds extends object> {
  /** The services that the following parts get. */
  readonly needs: ServiceNames;
  /** Lists of operations. */
  readonly operations?: Named<Lazy<Named<AnyOperation<Needs>>>>;
  /** Routes for programs that do not derive from operations. */
  readonly apis?: Named<Lazy<Routes<RouteNeeds>>>;
  /** Routes for browsers, whose bodies are forms. */
  readonly pages?: Lazy<readonly Routes<RouteNeeds>[]>;
  /** A failure of a source appears in the list of problems under its name. */
  readonly problems?: Named<Lazy<ProblemSource<Needs>>>;
  /** The same holds for the list of decisions. */
  readonly decisions?: Named<Lazy<DecisionSource<Needs>>>;
}

export type AnyFeature = Feature<never, never>;

/** Checks that no part takes a service that `needs` does not name. */
export function defineFeature<
  const Names extends ServiceNames,
  Operations extends Named<Lazy<Named<AnyOperation<Given<Names>>>>> = Record<never, never>,
>(
  feature: { readonly needs: Names; readonly operations?: Operations } & NoInfer<
    Omit<Feature<Given<Names>, OnAnyMember<Given<Names>>>, "operations">
  >,
) {
  return feature as unknown as Omit<AnyFeature, "operations"> & { readonly operations?: Operations };
}

/** What the core of a primary offers to the `create.ts` of a feature. */
export interface Core {
  readonly config: NodeConfig;
  readonly logger: Logger;
  readonly registry: Registry;
  readonly state: NodeState;

  readonly services: ArchiveServices;
  readonly access: AccessPolicy;
  readonly changes: AuditLogService;
  readonly secrets: SecretStore;
  /** Stores files that the archive then owns like uploads. */
  readonly intake: IntakeService;
  /** What must not be shown or copied from other archives. */
  readonly withheld: Withheld;

  readonly identity: NodeIdentity;
  readonly nodeId: () => PresentNodeId;
  /** Also those of earlier identities. */
  readonly ownIds: () => readonly string[];
  readonly peers: Peering;
  readonly documents: Documents;
  readonly gossip: GossipComponents;
  readonly sync: Sync;
  readonly mirrors: Mirrors;
  readonly records: CollectionRecords;
  readonly search: SearchComponents;

  readonly browsers: BrowserLimit;
  /** Not to be called during creation, because the crawler is created after the features that it calls. */
  readonly allCrawls: CrawlLifecycle["all"];
  readonly activeSites: SiteRuns["active"];
}
