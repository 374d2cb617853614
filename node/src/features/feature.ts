/**
 * An outer feature is one that the core can run without. Its `index.ts` declares its routes, and creates its services
 * from the members of `Core` that it names. `docs/internals/add-a-feature.md` describes how to add one.
 */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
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
import type { NodeState } from "../platform/lifecycle/node-state.ts";
import type { Logger } from "../platform/observability/logging.ts";
import type { LeafSearchRoutesOptions } from "./federate/peer-api/search.ts";
import type { ProblemSource } from "./operate/status/problems.ts";
import type { FeatureOptions } from "./options.ts";

export type Routes = FastifyPluginAsyncTypebox<FeatureOptions>;
/** Only the listeners that peers call on the primary have these. */
export type PeerRoutes = FastifyPluginAsync<LeafSearchRoutesOptions>;

export interface Feature {
  /** Routes for browsers, whose bodies are forms. They are loaded with `import()`, so that an idle archive does without. */
  readonly pages?: () => Promise<readonly Routes[]>;
  /** Routes for programs, loaded in the same way. */
  readonly apis?: () => Promise<readonly Routes[]>;
  /** For the list of problems, by the name under which a failure of the source appears there. */
  readonly problems?: Readonly<Record<string, ProblemSource<FeatureOptions>>>;
  /** Runs on the primary only. It starts nothing: `start/node.ts` starts the components that it returns. */
  readonly create?: (...needs: never[]) => { readonly peerRoutes?: PeerRoutes } & Record<string, unknown>;
}

/** What the core of a primary offers to the outer features. */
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
  /** Not for `create` itself, because the crawler is created after the features that it calls. */
  readonly allCrawls: CrawlLifecycle["all"];
  readonly activeSites: SiteRuns["active"];
}
