/**
 * Reads the Secrets of a node's backup buckets, each only when it has changed. The pods mount the Secrets directly. The
 * operator needs the servers for the NetworkPolicy, and reports problems with the Secret of `spec.backup`.
 */

import type { ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import type { SecretObject } from "@archivestream/kube-runtime/client/secret-object.ts";
import { keyName } from "@archivestream/node/contract";
import { type CalledServer, calledServer } from "../../../cluster/called-server.ts";
import type { NamedWatch } from "../../../cluster/named-watch.ts";
import type { SourceProblem } from "../../../model/authorities.ts";
import { type DefaultedNode, fieldOrigin } from "../defaults.ts";
import { type KeyNamesOfSecrets, keyNamesIn, LOGIN_KEYS, mayHaveRole, type Provider } from "./bucket-logins.ts";
import { SecretFindings } from "./secret-findings.ts";

export interface BackupFinding {
  /** The services of the buckets. */
  readonly servers: readonly CalledServer[];
  /** Why no backup can be made. */
  readonly problem: SourceProblem | undefined;
  /** Whether the Secret of `spec.backup` lacks only the access keys, which pods with EKS Pod Identity do not need. */
  readonly lacksOnlyKeys?: boolean;
  /** Why a new archive cannot be restored from a backup. */
  readonly restoreProblem: SourceProblem | undefined;
  readonly keyNames?: KeyNamesOfSecrets;
}

export interface BackupSecretsDeps {
  readonly read: (key: ObjectKey, signal: AbortSignal) => Promise<Pick<SecretObject, "data"> | undefined>;
  readonly watch: NamedWatch;
}

const LOCATION_KEYS = ["endpoint", "bucket"] as const;
const PROVIDERS: readonly Provider[] = ["S3", "Azure"];

export class BackupSecrets {
  readonly #deps: BackupSecretsDeps;
  readonly #findings: SecretFindings<BackupFinding>;

  constructor(deps: BackupSecretsDeps) {
    this.#deps = deps;
    this.#findings = new SecretFindings(deps.watch);
  }

  /** @returns undefined when the node neither makes backups nor restores from one */
  async of(node: DefaultedNode, signal: AbortSignal): Promise<BackupFinding | undefined> {
    const { metadata, spec } = node;
    const to = spec.backup?.destinationRef?.name;
    const from = spec.restoreFrom?.backupRef?.name;
    const names = [to, from].filter((name) => name !== undefined);
    if (names.length === 0) {
      this.forget(metadata);
      return undefined;
    }
    const { namespace } = metadata;
    const readData = async (name: string) => (await this.#deps.read({ namespace, name }, signal))?.data;
    const withRole = PROVIDERS.filter((provider) => mayHaveRole(spec, provider));
    const destination = fieldOrigin("spec.backup.destinationRef", node);
    return this.#findings.of(metadata, { spec: [names, withRole, destination], names }, async () => {
      const found = await Promise.all([...new Set(names)].map(async (name) => [name, await readData(name)] as const));
      const servers = found.flatMap(([, data]) => serverOf(textOf(data, "endpoint")) ?? []);
      const problemAt = (field: string, name: string | undefined, roles: readonly Provider[] = withRole) => {
        const [, data] = found.find((one) => one[0] === name) ?? [];
        return name === undefined ? undefined : problemOf({ field, name }, data, roles);
      };
      const problem = problemAt(destination, to);
      const lacksOnlyKeys = problem !== undefined && problemAt(destination, to, ["S3"]) === undefined;
      const keyNames = found.flatMap(([name, data]) => {
        const names = keyNamesIn(data);
        return names === undefined ? [] : [[name, names] as const];
      });
      return {
        servers,
        ...(keyNames.length > 0 && { keyNames: Object.fromEntries(keyNames) }),
        problem,
        ...(lacksOnlyKeys ? { lacksOnlyKeys } : {}),
        restoreProblem: problemAt("spec.restoreFrom.backupRef", from),
      };
    });
  }

  /** Drops the state of a deleted node. */
  forget(node: ObjectKey): void {
    this.#findings.forget(node);
  }
}

/** @param withRole - the providers at which the pods may need no keys */
function problemOf(
  { field, name }: { readonly field: string; readonly name: string },
  data: SecretObject["data"],
  withRole: readonly Provider[],
): SourceProblem | undefined {
  const named = `Secret ${name}, which ${field} names,`;
  if (data === undefined) return { reason: "SecretNotFound", message: `${named} does not exist; create it` };
  const lacks = (key: string): boolean => textOf(data, key) === "";
  const given = textOf(data, "provider") || "S3";
  const provider = PROVIDERS.find((one) => one.toLowerCase() === given.toLowerCase());
  if (provider === undefined) {
    return { reason: "SecretInvalid", message: `key provider of Secret ${name} is unknown; set it to S3 or Azure` };
  }
  const logins = LOGIN_KEYS[provider].map((keys) => keys.map((key) => keyName(key, keyNamesIn(data))));
  const usesRole = withRole.includes(provider) && logins.flat().every(lacks);
  const hasLogin = usesRole || logins.some((keys) => !keys.some(lacks));
  const lackedLogin = hasLogin ? [] : [logins.map((keys) => keys.filter(lacks).join(", ")).join(" or ")];
  const missing = [...LOCATION_KEYS.filter(lacks), ...lackedLogin];
  if (missing.length > 0) return { reason: "SecretInvalid", message: `${named} has no ${missing.join(", ")}; add it` };
  if (serverOf(textOf(data, "endpoint")) !== undefined) return undefined;
  const message = `key endpoint of Secret ${name} is not a URL; set it to the URL of the service, such as https://s3.example.org`;
  return { reason: "SecretInvalid", message };
}

const textOf = (data: SecretObject["data"], key: string): string =>
  Buffer.from(data?.[key] ?? "", "base64")
    .toString()
    .trim();

function serverOf(endpoint: string): CalledServer | undefined {
  return /^https?:/i.test(endpoint) ? calledServer(endpoint) : undefined;
}
