/** What the routes of every feature are given. A feature picks the members that it needs. */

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

/** What all members of an archive have. */
export interface ConsoleRoutesOptions extends ViewOptions {
  readonly services: FeatureServices;
  readonly logins: Logins;
  readonly openId?: OpenIdLogin | undefined;
  /** This node's id. */
  readonly nodeId: () => string;
  /** The name of a peer, for readers. */
  readonly peerName: (nodeId: string) => string;
}

export interface FeatureOptions extends ConsoleRoutesOptions, FeatureServices, PrimaryServices, MemberCheck {
  /** For management tasks that must also see what their caller may not read. */
  readonly unrestricted: CaptureServices;
  /** Whether `PrimaryServices` can be used. They always can in a route that runs on the primary. */
  readonly isPrimary: boolean;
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
