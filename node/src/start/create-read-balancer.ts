/** Creates the part of a primary that passes reads of peers to its read replicas. */
import type { Registry } from "prom-client";
import type { ArchiveServices } from "../archive/archive.ts";
import { createPeerReadMetrics } from "../archive/replica/metrics.ts";
import { ReadBalancer } from "../archive/replica/read-balancer.ts";
import { urlsOfMember } from "../archive/replica/replica-urls.ts";
import type { NodeConfig } from "../contract/config/config-schema.ts";
import type { NodeIdentity } from "../federation/identity/node-identity.ts";
import type { Logger } from "../platform/observability/logging.ts";
import { MemberConnection } from "../platform/outgoing/member-connection.ts";
import { certificateKey } from "../platform/outgoing/spki.ts";
import { memberCredentials } from "./control/member-proof.ts";

interface Parts {
  readonly config: Pick<NodeConfig, "primary">;
  readonly identity: NodeIdentity;
  readonly services: Pick<ArchiveServices, "memberState">;
  readonly registry: Registry;
  readonly logger: Logger;
}

export function createReadBalancer({ config: { primary }, identity, services, registry, logger }: Parts): ReadBalancer {
  return new ReadBalancer({
    urlsOf: (member) => (primary === undefined ? [] : urlsOfMember(member, primary)),
    connect: (url) => new MemberConnection(url, () => certificateKey(identity.keys().tls.cert)),
    credentials: memberCredentials(identity),
    state: services.memberState,
    metrics: createPeerReadMetrics(registry),
    logger,
    monotonicMs: () => performance.now(),
  });
}
