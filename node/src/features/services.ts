/** The services that features can name in their needs. A feature gets only those. */

import type { ArchiveServices, CaptureServices } from "../archive/archive.ts";
import type { ReplicaWait } from "../archive/replica/replica-wait.ts";
import type { CaptureTextService } from "../archive/services/capture-text-service.ts";
import type { WatchService } from "../archive/services/watch-service.ts";
import type { WriteFence } from "../platform/lifecycle/write-fence.ts";
import type { Logger } from "../platform/observability/logging.ts";
import type { UntrustedLimits } from "../web/limits/untrusted-slots.ts";
import type { UploadSlots } from "../web/limits/upload-slots.ts";
import type { Logins } from "../web/login/logins.ts";
import type { OpenIdLogin } from "../web/login/openid-login.ts";
import type { BodyLimits } from "../web/requests/paced-body.ts";
import type { ViewOptions } from "../web/requests/requested-view.ts";
import type { MemberCheck } from "./operate/replicas/member-check.ts";
import type { PrimaryServices } from "./primary-services.ts";

/** The services of the archive, without what reads captures. */
interface FeatureServices extends Omit<ArchiveServices, keyof CaptureServices> {
  readonly texts: Pick<CaptureTextService, "difference">;
  readonly watches: Pick<WatchService, "urlkeyOf">;
}

/** What most pages for readers need. */
export interface ConsoleRoutesOptions extends ViewOptions {
  readonly services: FeatureServices;
  readonly logins: Logins;
  readonly openId?: OpenIdLogin | undefined;
  /** This node's id. */
  readonly nodeId: () => string;
  /** The name of a peer, for readers. */
  readonly peerName: (nodeId: string) => string;
}

/** What all members of an archive have: the primary, and its read replicas. */
export interface MemberServices extends ConsoleRoutesOptions, FeatureServices, MemberCheck {
  /** For management tasks that must also see what their caller may not read. */
  readonly unrestricted: CaptureServices;
  /** The partner archives that every reader may know. */
  readonly partnerNames: () => Promise<readonly string[]>;
  readonly fence: WriteFence;
  /** Only on a primary that may have read replicas. */
  readonly replicaWait?: Pick<ReplicaWait, "lacking"> | undefined;
  readonly isDraining: () => boolean;
  /** Aborts when the node begins to stop. */
  readonly draining: AbortSignal;
  readonly untrusted: UntrustedLimits;
  readonly body: BodyLimits;
  readonly slots: UploadSlots;
  readonly logger: Logger;
}

export interface Services extends MemberServices, PrimaryServices {}

/** What a node has. */
export interface NodeServices extends MemberServices {
  /** Absent on a read replica. */
  readonly primary?: PrimaryServices | undefined;
}

/**
 * Every feature gets these. Running an operation takes the first five. The others are optional, so the type checker would
 * not notice a feature that forgot them, although access checks depend on them.
 */
const ALWAYS = ["access", "callerOf", "changes", "copyRemovals", "fence", "isMemberProof", "sites"] as const;

export type ServiceNames = readonly (keyof Services)[];
export type Given<Names extends ServiceNames> = Pick<Services, Names[number] | (typeof ALWAYS)[number]>;

/**
 * The services that a feature has named. Those of the primary are also in `primary`, for routes that run on any member.
 * `defineFeature` has checked that they are what the parts of the feature take, so the result fits each of them.
 */
export function givenTo({ needs }: { readonly needs: ServiceNames }, node: NodeServices): never {
  const pick = (from: Partial<Services>) =>
    Object.fromEntries([...ALWAYS, ...needs].filter((name) => name in from).map((name) => [name, from[name]]));
  const primary = node.primary && pick(node.primary);
  return { ...pick(node), ...primary, primary } as never;
}
