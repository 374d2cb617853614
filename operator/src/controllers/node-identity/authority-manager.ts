/**
 * Holds the operator's CA while this process leads: reads it, creates the first one, and rotates it when that is due.
 *
 * The operator presents to pods a certificate from a CA that they already have: after a rotation that is the former CA,
 * until its certificate is due for renewal. Only a process that starts within a minute after a rotation can present a
 * certificate that a pod does not trust yet.
 */
import { LABEL_VALUES, LABELS } from "@archivestream/crds";
import { KubeError } from "@archivestream/kube-runtime/client/api-errors.ts";
import { type Clock, pause } from "@archivestream/kube-runtime/client/clock.ts";
import { keyText, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import type { SecretObject } from "@archivestream/kube-runtime/client/secret-object.ts";
import { retryDelayMs } from "@archivestream/kube-runtime/runtime/rate-limiter.ts";
import type { IdentityFact } from "../../model/facts.ts";
import { forbiddenMessage } from "../../model/kstatus.ts";
import { isDue, isNotYetValid, type RenewalPeriod } from "./certificates.ts";
import {
  AUTHORITY_SECRET,
  type DatedAuthority,
  makeAdminClient,
  type OperatorAuthority,
  readAuthority,
  readKnownAuthority,
  renewAuthority,
} from "./operator-ca.ts";
import type { SecretStore } from "./reconciler.ts";

export interface AuthorityManagerDeps {
  readonly secrets: Pick<SecretStore, "read" | "create" | "replaceData">;
  /** The operator's own namespace. */
  readonly namespace: string;
  /** The CA changed, so every admin certificate must be renewed. */
  readonly changed: () => void;
  /** The CA or client certificate could not be renewed; the existing one stays in use. */
  readonly failed: (error: unknown) => void;
  readonly clock: Clock;
  /** Draws from [0, 1). */
  readonly random: () => number;
}

/** PEM texts; the same object until one of them changes. */
export interface AdminClientCredentials {
  readonly key: string;
  readonly certificate: string;
  readonly ca: string;
}

interface Client extends AdminClientCredentials, RenewalPeriod {
  /** PEM of the CA that signed it. */
  readonly issuer: string;
}

type Blocked = Extract<IdentityFact, { readonly state: "blocked" }>;

/** Interval between checks. The CA is due every few years, the operator's own certificate every few days. */
const CHECK_INTERVAL_MS = 600_000;
/** The first pause after a failure. It is short, because most failures of the API server end soon. */
const RETRY_MS = 2_000;

export class AuthorityManager {
  readonly #deps: AuthorityManagerDeps;
  readonly #key: ObjectKey;
  #authority: OperatorAuthority | undefined;
  #client: Client | undefined;
  #blocked: Blocked | undefined;

  constructor(deps: AuthorityManagerDeps) {
    this.#deps = deps;
    this.#key = { namespace: deps.namespace, name: AUTHORITY_SECRET };
  }

  /** Undefined until a CA was read or created. */
  get authority(): OperatorAuthority | undefined {
    return this.#authority;
  }

  /** The operator's client credentials for pods; undefined until a CA was read or created. */
  get credentials(): AdminClientCredentials | undefined {
    return this.#client;
  }

  /** Why there is no CA, if that needs manual intervention. No node gets an admin certificate until then. */
  get blocked(): Blocked | undefined {
    return this.#authority === undefined ? this.#blocked : undefined;
  }

  /** Keeps CA and client certificate up to date until `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, failed, random } = this.#deps;
    for (let failures = 0; !signal.aborted;) {
      const error = await this.ensure(signal).then(
        () => undefined,
        (thrown: unknown) => thrown ?? new Error("unknown"),
      );
      if (signal.aborted) return;
      this.#blocked = blockedBy(error, this.#key);
      if (error === undefined) failures = 0;
      else failed(error);
      const retryMs =
        error === undefined ? CHECK_INTERVAL_MS : Math.max(RETRY_MS, retryDelayMs(error, failures++, random));
      await pause(clock, retryMs, signal);
    }
  }

  /**
   * Brings CA and client certificate up to date. Safe to repeat; writes only when something is due.
   *
   * @throws {KubeError} the CA cannot be read, created or rotated; one that is due is used meanwhile
   */
  async ensure(signal: AbortSignal): Promise<void> {
    const now = new Date(this.#deps.clock.now());
    const stored = await this.#deps.secrets.read(this.#key, signal);
    const found = stored === undefined ? undefined : readOrUndefined(stored);
    if (found !== undefined && isValid(found, now)) this.#adopt(found, now);
    if (found !== undefined && !isDue(found, now)) return;
    this.#adopt(await this.#renew(stored, now, signal), now);
  }

  #adopt(authority: OperatorAuthority, now: Date): void {
    this.#client = clientOf(authority, this.#client, now);
    const changed = authority.bundle !== this.#authority?.bundle;
    this.#authority = authority;
    if (changed) this.#deps.changed();
  }

  async #renew(stored: SecretObject | undefined, now: Date, signal: AbortSignal): Promise<OperatorAuthority> {
    const { secrets } = this.#deps;
    const data = renewAuthority(readKnownAuthority(stored?.data ?? {}), now);
    const written =
      stored === undefined
        ? await secrets.create(newSecret(this.#key, data), signal)
        : await secrets.replaceData(stored, data, signal);
    const secret = written === "exists" ? await secrets.read(this.#key, signal) : written;
    return readAuthority(secret?.data ?? {});
  }
}

/** Reuses the previous certificate, unless it is due or pods no longer trust its CA. */
function clientOf(authority: OperatorAuthority, before: Client | undefined, now: Date): Client {
  const { bundle, certificate } = authority;
  if (before === undefined || isDue(before, now) || !bundle.includes(before.issuer))
    return { ...makeAdminClient(authority, now), ca: bundle, issuer: certificate };
  return before.ca === bundle ? before : { ...before, ca: bundle };
}

function isValid(authority: DatedAuthority, now: Date): boolean {
  return !isNotYetValid(authority, now) && now < authority.notAfter;
}

function readOrUndefined(secret: SecretObject): DatedAuthority | undefined {
  try {
    return readAuthority(secret.data ?? {});
  } catch {
    return undefined; // empty or damaged: a new CA is created, and the pods pick it up
  }
}

function blockedBy(error: unknown, key: ObjectKey): Blocked | undefined {
  if (!(error instanceof KubeError) || error.code !== "FORBIDDEN") return undefined;
  const refusal = forbiddenMessage(error.details.message ?? error.details.reason ?? "");
  const message = `the operator cannot connect to any pod without its CA in Secret ${keyText(key)}: ${refusal}`;
  return { state: "blocked", reason: "Forbidden", message };
}

function newSecret({ namespace, name }: ObjectKey, data: Readonly<Record<string, string>>): object {
  const labels = { [LABELS.appManagedBy]: LABEL_VALUES.appManagedBy, [LABELS.appPartOf]: LABEL_VALUES.appPartOf };
  return { apiVersion: "v1", kind: "Secret", metadata: { name, namespace, labels }, type: "Opaque", data };
}
