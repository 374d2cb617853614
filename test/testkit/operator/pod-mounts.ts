/** What the simulator of kubelet and node program reads: claims, pods, and the Secrets and ConfigMaps that a pod mounts. */
import { createHash } from "node:crypto";
import { createSecureContext, type SecureContext } from "node:tls";
import type { KubeObject, ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import {
  ADMIN_CONTRACT,
  type AdminStatus,
  type Delegation,
  DOCUMENT_FILES,
  type FederationDocument,
  KEY_FILES,
  SETTINGS_FILE,
  type SettingsDocument,
  withoutEntries,
} from "@archivestream/node/contract";

type Sequenced = AdminStatus["trust"];
interface DataObject extends KubeObject {
  readonly data?: Readonly<Record<string, string>>;
}

/** What one pod has loaded so far. */
export interface PodState {
  readonly status: AdminStatus;
  readonly context: SecureContext;
  /** The one that `status.federation` reports. */
  readonly federation: FederationDocument;
  /** Undefined in a pod that takes its entries from the configuration file. */
  readonly settings: SettingsDocument | undefined;
}

/** The simulator's reads. An unchanged object has the same identity at every read. */
export interface PodSimulatorReader {
  list<T extends KubeObject>(kind: string): readonly T[];
  get<T extends KubeObject>(kind: string, key: ObjectKey): T | undefined;
}

/** What a pod of a node mounts. */
export type Mounts = Readonly<
  Record<"keys" | "adminTls" | "access" | "trust" | "config" | "federation", DataObject>
> & { readonly settings: DataObject | undefined };

/** Undefined until all of it exists, as a pod would stay in ContainerCreating. */
export function mountsOf(
  reader: PodSimulatorReader,
  namespace: string,
  node: string,
  takesSettings: boolean,
): Mounts | undefined {
  const get = (kind: "Secret" | "ConfigMap", suffix: string) => {
    const object = reader.get<DataObject>(kind, { namespace, name: `${node}-${suffix}` });
    return object?.data === undefined ? undefined : object;
  };
  const keys = get("Secret", "keys");
  const adminTls = get("Secret", "admin-tls");
  const access = get("Secret", "access");
  const trust = get("Secret", "trust");
  const config = get("ConfigMap", "config");
  const federation = get("ConfigMap", "federation");
  if (!(keys && adminTls && access && trust && config && federation)) return undefined;
  const settings = takesSettings ? get("Secret", "settings") : undefined;
  return takesSettings && settings === undefined
    ? undefined
    : { keys, adminTls, access, trust, config, federation, settings };
}

export function isSameMount(one: Mounts, other: Mounts | undefined): boolean {
  return (Object.keys(one) as (keyof Mounts)[]).every((name) => one[name] === other?.[name]);
}

/** A pod that has just read what it mounts. */
export function mounted({ keys, adminTls, trust, config, federation, settings }: Mounts): PodState {
  const text = ({ data }: DataObject, file: string) => Buffer.from(data?.[file] ?? "", "base64").toString();
  const { delegation } = JSON.parse(text(keys, KEY_FILES.delegation)) as Delegation;
  const trustDocument = JSON.parse(text(trust, DOCUMENT_FILES.trust)) as Sequenced;
  const federationDocument = JSON.parse(federation.data?.[DOCUMENT_FILES.federation] ?? "{}") as FederationDocument;
  const configText = config.data?.["config.json"] ?? "";
  return {
    settings: settings && (JSON.parse(text(settings, SETTINGS_FILE)) as SettingsDocument),
    context: createSecureContext({
      key: text(adminTls, KEY_FILES.tlsKey),
      cert: text(adminTls, KEY_FILES.tlsCert),
      ca: text(adminTls, KEY_FILES.adminCa),
    }),
    federation: federationDocument,
    status: {
      nodeID: delegation.node_id,
      version: "0.1.0",
      configDigest: `sha256:${createHash("sha256")
        .update(settings ? withoutEntries(JSON.parse(configText)) : configText)
        .digest("hex")}`,
      phase: "Serving",
      message: "",
      contract: ADMIN_CONTRACT,
      replayMode: "SiteHosts",
      settings: { problems: [] },
      trust: { sequence: trustDocument.sequence, digest: trustDocument.digest },
      federation: { sequence: federationDocument.sequence, digest: federationDocument.digest },
      certificate: { notAfter: "2030-01-01T00:00:00Z", serial: "01" },
      delegationNotAfter: new Date(delegation.not_after).toISOString().replace(/\.\d+/, ""),
    },
  };
}

/** The pod with its current mounts. A stale mount does not replace a pushed document. */
export function remounted(before: PodState | undefined, mounted: PodState): PodState {
  if (before === undefined) return mounted;
  const trust = before.status.trust.sequence > mounted.status.trust.sequence ? before : mounted;
  const federation = before.status.federation.sequence > mounted.status.federation.sequence ? before : mounted;
  const isStale = mounted.settings !== undefined && (before.settings?.sequence ?? 0) > mounted.settings.sequence;
  return {
    ...mounted,
    settings: (isStale ? before : mounted).settings,
    federation: federation.federation,
    status: { ...mounted.status, trust: trust.status.trust, federation: federation.status.federation },
  };
}

/** The pod with a pushed document; undefined if its own is at least as new. */
export function withPushedDocument(
  before: PodState,
  name: "trust" | "federation" | "settings",
  text: string,
): PodState | undefined {
  if (name === "settings") {
    const settings = JSON.parse(text) as SettingsDocument;
    return settings.sequence > (before.settings?.sequence ?? 0) ? { ...before, settings } : undefined;
  }
  const document = JSON.parse(text) as FederationDocument;
  const { sequence, digest } = document;
  if (sequence <= before.status[name].sequence) return undefined;
  const status = { ...before.status, [name]: { sequence, digest } };
  return { ...before, status, ...(name === "federation" ? { federation: document } : {}) };
}
