/** Peers, policies, groups, other objects and allow lists in a test's namespace, and the documents that the operator generates from them. */
import {
  API_VERSION,
  type ArchiveCollection,
  type CrawlSpec,
  type FederationGroupSpec,
  type FederationPeer,
  SECRET_TYPES,
  type SyncPolicy,
} from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { DOCUMENT_FILES, type FederationDocument, type TrustDocument } from "@archivestream/node/contract";
import type { OperatorEnv } from "./operator-env.ts";
import { put } from "./operator-installation.ts";

type Labels = Readonly<Record<string, string>>;
type DataObject = KubeObject & { readonly data?: Readonly<Record<string, string>> };

export interface FederationObjects {
  peer(name: string, spec: FederationPeer["spec"], labels?: Labels): Promise<void>;
  policy(name: string, spec: SyncPolicy["spec"]): Promise<void>;
  collection(name: string, spec: ArchiveCollection["spec"]): Promise<void>;
  crawl(name: string, spec: CrawlSpec): Promise<void>;
  group(name: string, spec: FederationGroupSpec): Promise<void>;
  /** @param type - default that of an allow list */
  allowList(name: string, text: string, type?: string): Promise<void>;
  trust(node: string): Promise<TrustDocument>;
  federation(node: string): Promise<FederationDocument>;
}

export function federationObjects(world: OperatorEnv): FederationObjects {
  const { admin, namespace, signal } = world;
  const make = (kind: string, name: string, spec: object, labels: Labels = {}) =>
    put(admin, { apiVersion: API_VERSION, kind, metadata: { namespace, name, labels }, spec } as KubeObject, signal);
  const data = async (kind: "Secret" | "ConfigMap", name: string, file: string) =>
    (await world.get<DataObject>(kind, name))?.data?.[file] ?? "";
  return {
    peer: (name, spec, labels) => make("FederationPeer", name, spec, labels),
    policy: (name, spec) => make("SyncPolicy", name, spec),
    collection: (name, spec) => make("ArchiveCollection", name, spec),
    crawl: (name, spec) => make("Crawl", name, spec),
    group: (name, spec) => make("FederationGroup", name, spec),
    allowList: (name, text, type = SECRET_TYPES.allowList) => {
      const content = { "node-ids": Buffer.from(text).toString("base64") };
      const metadata = { namespace, name };
      return put(admin, { apiVersion: "v1", kind: "Secret", metadata, type, data: content } as KubeObject, signal);
    },
    trust: async (node) =>
      JSON.parse(
        Buffer.from(await data("Secret", `${node}-trust`, DOCUMENT_FILES.trust), "base64").toString(),
      ) as TrustDocument,
    federation: async (node) =>
      JSON.parse(await data("ConfigMap", `${node}-federation`, DOCUMENT_FILES.federation)) as FederationDocument,
  };
}
