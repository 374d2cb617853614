/** The namespace of one scenario, and what a user does there. Its archives are deleted at the end. */
import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import type { ArchiveNodeConditionType, ArchiveNodeSpec } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { PORTS } from "@archivestream/node/contract";
import { RESOURCES } from "../../operator/src/cluster/resource-types.ts";
import { nodeClient } from "../testkit/clients/node-client.ts";
import { NodeArchive, type SampleFile } from "../testkit/clients/uploads.ts";
import type { ArchiveNamespace } from "../testkit/operator/archive-namespace.ts";
import { type FederationObjects, federationObjects } from "../testkit/operator/federation-objects.ts";
import { freshName } from "../testkit/operator/operator-env.ts";
import { put } from "../testkit/operator/operator-installation.ts";
import { waitUntil } from "../testkit/wait-until.ts";
import { DEADLINE_MS } from "./deadline.ts";
import type { MonitoredCluster } from "./monitored-cluster.ts";
import type { PodProcess } from "./pods/pod-process.ts";
import type { Samples } from "./scrape.ts";

type Data = Readonly<Record<string, string>>;

export interface ScenarioNamespace extends ArchiveNamespace, AsyncDisposable {
  readonly objects: FederationObjects;
  /** Without the archives of other scenarios, which may run at the same time. */
  scrape(): Promise<Samples>;
  /** Creates an archive with the label `name` and a ServiceMonitor, and waits until it is ready. */
  archive(name: string, spec?: ArchiveNodeSpec): Promise<void>;
  change(name: string, spec: object): Promise<void>;
  pod(name: string): PodProcess;
  api(name: string): Promise<NodeArchive>;
  upload(name: string, ...files: readonly SampleFile[]): Promise<void>;
  secret(name: string, data: Data, type?: string): Promise<void>;
  /** As `kubectl create secret generic --from-file=FOLDER`. */
  secretFrom(name: string, folder: string): Promise<void>;
  /** Makes `to` a FederationPeer of `from`. */
  trust(from: string, to: string): Promise<void>;
  /** Waits while the operator's time passes quickly, because it polls a healthy pod only once a minute. */
  eventually<T>(what: string, check: () => Promise<T | undefined | false>): Promise<T>;
  becomes(name: string, type: ArchiveNodeConditionType, status: "True" | "False" | "Unknown"): Promise<void>;
}

const WAIT = { deadlineMs: DEADLINE_MS, everyMs: 1_000 };

export async function scenarioNamespace(cluster: MonitoredCluster): Promise<ScenarioNamespace> {
  const { world, kubelet } = cluster;
  const { admin, signal } = world;
  const own = await world.beside(freshName("archives"));
  const { namespace } = own;
  const objects = federationObjects({ ...world, ...own });
  const eventually: ScenarioNamespace["eventually"] = (what, check) => {
    const skipAndCheck = () => {
      cluster.hurry();
      return check();
    };
    return waitUntil(what, skipAndCheck, WAIT);
  };
  const becomes: ScenarioNamespace["becomes"] = async (name, type, status) => {
    await eventually(`${type}=${status} of ${name}`, async () => {
      const { metadata, status: { conditions = [], observedGeneration = 0 } = {} } = (await own.node(name)) ?? {};
      const isCurrent = observedGeneration === metadata?.generation;
      if (isCurrent && conditions.some((one) => one.type === type && one.status === status)) return true;
      throw new Error(conditions.map((one) => `${one.type}=${one.status} ${one.reason}: ${one.message}`).join("\n"));
    });
  };
  const pod = (name: string) => kubelet.process(namespace, name);
  const api = async (name: string) => {
    const access = await own.get<KubeObject & { readonly data: Data }>("Secret", `${name}-access`);
    const token = Buffer.from(access?.data["token"] ?? "", "base64").toString();
    return new NodeArchive({ token, client: nodeClient(`http://${pod(`${name}-0`).address}:${PORTS.web}`) });
  };
  const secret: ScenarioNamespace["secret"] = (name, stringData, type = "Opaque") =>
    put(
      admin,
      { apiVersion: "v1", kind: "Secret", metadata: { namespace, name }, type, stringData } as KubeObject,
      signal,
    );
  return {
    ...own,
    objects,
    eventually,
    becomes,
    pod,
    api,
    secret,
    scrape: async () => {
      const isOwn = (series: string) => !series.includes('="archives-') || series.includes(`="${namespace}`);
      return new Map([...(await cluster.scrape(namespace))].filter(([series]) => isOwn(series)));
    },
    archive: async (name, spec = {}) => {
      await own.create(name, { monitoring: { mode: "Auto" }, ...spec });
      await own.edit("ArchiveNode", name, { metadata: { labels: { name } } });
      await becomes(name, "Ready", "True");
    },
    change: (name, spec) => own.edit("ArchiveNode", name, { spec }),
    upload: async (name, ...files) => {
      await using archive = await api(name);
      for (const { bytes } of files) {
        const { status, text } = await archive.upload(bytes);
        if (status >= 300) throw new Error(`the upload failed with ${status}: ${text}`);
      }
    },
    secretFrom: async (name, folder) => {
      const entries = (await readdir(folder)).map(async (key) => [key, await readFile(join(folder, key), "utf8")]);
      await secret(name, Object.fromEntries(await Promise.all(entries)) as Data);
    },
    trust: (from, to) =>
      objects.peer(
        `${to}-for-${from}`,
        { nodeRef: { name: to }, nodeSelector: { matchLabels: { name: from } } },
        { name: to },
      ),
    [Symbol.asyncDispose]: async () => {
      const archives = async () => (await admin.list(RESOURCES.ArchiveNode, { namespace }, signal)).items;
      for (const kind of [
        "ArchiveCollection",
        "Crawl",
        "FederationGroup",
        "SyncPolicy",
        "FederationPeer",
        "ArchiveNode",
      ] as const) {
        const { group, version, plural } = RESOURCES[kind];
        const path = `/apis/${group}/${version}/namespaces/${namespace}/${plural}`;
        await admin.request({ method: "DELETE", path }, signal);
      }
      await eventually("the archives to be deleted", async () => (await archives()).length === 0);
    },
  };
}
