/**
 * Simulates the kubelet and the node program for tests without machines: binds claims, marks pods ready, and serves
 * each pod's admin port over mutual TLS with the Secrets that the pod would mount.
 *
 * One server handles all pods; the TLS server name selects the pod. Documents arrive by PUT, or are read from the
 * Secret and ConfigMap as a kubelet would deliver them.
 */
import { createHash } from "node:crypto";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import type { TLSSocket } from "node:tls";
import type { KubeClient } from "@archivestream/kube-runtime/client/client.ts";
import { type KubeObject, keyOf, keyText, type ResourceType } from "@archivestream/kube-runtime/client/objects.ts";
import {
  ADMIN_CLIENT_NAME,
  ADMIN_PATHS,
  type AdminBackup,
  type AdminCollections,
  type AdminCrawls,
  type AdminDeparture,
  type AdminDiscoveries,
  type AdminGroups,
  type AdminPeers,
  type AdminPolicies,
  type AdminStatus,
  type FederationDocument,
  membersOf,
} from "@archivestream/node/contract";
import { RESOURCES } from "../../../operator/src/cluster/resource-types.ts";
import {
  isSameMount,
  type Mounts,
  mounted,
  mountsOf,
  type PodSimulatorReader,
  type PodState,
  remounted,
  withPushedDocument,
} from "./pod-mounts.ts";

type Json = Record<string, unknown>;
interface PodObject extends KubeObject {
  readonly metadata: KubeObject["metadata"] & { readonly deletionGracePeriodSeconds?: number };
  readonly spec: {
    readonly nodeSelector?: Readonly<Record<string, string>>;
    readonly volumes?: readonly { readonly name: string }[];
    readonly containers: readonly { readonly image: string }[];
  };
  readonly status?: { readonly phase?: string };
}
interface ClaimObject extends KubeObject {
  readonly spec: {
    readonly storageClassName?: string;
    readonly resources: { readonly requests: { readonly storage: string } };
  };
  readonly status?: { readonly phase?: string; readonly capacity?: { readonly storage?: string } };
}

type Report = AdminCollections | AdminCrawls | AdminGroups | AdminPeers | AdminPolicies | AdminDiscoveries;

export interface PodSimulatorOptions {
  readonly client: KubeClient;
  readonly signal: AbortSignal;
  /** Pods and claims processed concurrently; default 1. */
  readonly concurrency?: number;
  /** Refresh the mounts of running pods, as a kubelet does; default true. Without it, documents arrive only by PUT. */
  readonly remount?: boolean;
  /** Where claims, pods and what they mount are read. */
  readonly reader: PodSimulatorReader;
  /** The loopback address of every pod, since all share one server; default `127.0.0.1`. */
  readonly address?: string | undefined;
}

const VOLUMES: ResourceType = {
  group: "",
  version: "v1",
  kind: "PersistentVolume",
  plural: "persistentvolumes",
  namespaced: false,
};

export class PodSimulator {
  readonly #client: KubeClient;
  readonly #signal: AbortSignal;
  readonly #concurrency: number;
  readonly #remount: boolean;
  readonly #reader: PodSimulatorReader;
  readonly #address: string;
  readonly #server: Server;
  readonly #pods = new Map<string, PodState>();
  /** What each pod read last, by server name. */
  readonly #mounts = new Map<string, Mounts>();
  /** Size of each claim's volume, by UID: the volume controller and the cache both lag. */
  readonly #volumes = new Map<string, string>();
  /** UIDs of the pods that were marked ready. */
  readonly #started = new Set<string>();
  /** UIDs of the unschedulable pods. */
  readonly #refused = new Set<string>();
  /** Frozen pods and claims, by `namespace/name`; such a pod also accepts no document. */
  readonly held = new Set<string>();
  /** Their response to a pushed document. With 409, they lag behind without refusing it. */
  heldStatus: 409 | 422 = 422;
  /** Images that cannot be pulled. */
  readonly missingImages = new Set<string>();
  /** Images of a release that is too old for the operator. */
  readonly oldImages = new Set<string>();
  /** Server names of the pods that run one. */
  readonly #tooOld = new Set<string>();
  /** The seed lists that were sent to any pod, by SHA-256. */
  readonly seedLists = new Map<string, string>();
  /** What every pod reports as wrong with its entries. */
  settingsProblems: string[] = [];
  /** Admin requests served, by method and path. */
  readonly calls = new Map<string, number>();
  /** Those of them that got a "not modified" response. */
  readonly unchanged = new Map<string, number>();
  /**
   * Additional reports of every pod, constant or derived from its federation document, by path of {@link ADMIN_PATHS};
   * a path without an entry returns 404.
   */
  readonly reports = new Map<string, Report | ((document: FederationDocument) => Report)>();
  /** The report on crawls of every pod, from its settings document and the name of its ArchiveNode. */
  crawls: ((document: NonNullable<PodState["settings"]>, node: string) => AdminCrawls) | undefined;
  /** The same for groups. */
  groups: ((document: NonNullable<PodState["settings"]>, node: string) => AdminGroups) | undefined;
  /** The same for collections. Without it, `reports` decides. */
  collections: ((document: NonNullable<PodState["settings"]>, node: string) => AdminCollections) | undefined;
  /** The backup status of every pod. */
  backup: AdminBackup | undefined;
  /** The object store status of every pod. */
  objectStore: AdminStatus["objectStore"];
  /** The Redis status of every pod. */
  redis: AdminStatus["redis"];
  /** How many files every read replica has yet to copy. */
  behind = 0;
  /** Status overrides by pod name; they may depend on the pod's federation document. */
  readonly overrides = new Map<string, (document: FederationDocument) => Partial<AdminStatus>>();
  /** Pods that are unschedulable when they are created, by `namespace/name`. */
  readonly unschedulable = new Set<string>();
  /** Pods on an unreachable machine, by `namespace/name`: they neither respond nor terminate. */
  readonly unreachable = new Set<string>();
  /** Pods that keep running after their deletion, as during the grace period, by `namespace/name`. */
  readonly lingering = new Set<string>();
  /** Pods that leave every request unanswered, by `namespace/name`. */
  readonly silent = new Set<string>();
  /** Whether the pods report the successor in their documents. */
  supportsFencing = false;
  /** Tickets that the operator has returned. */
  confirmations = 0;
  /** Every pod's progress in announcing its departure to its peers. */
  departure: AdminDeparture = { peers: 0, told: 0 };
  /** Server names of the pods that were dialled. */
  readonly dialled = new Set<string>();
  /** Status requests served, by the server name of the pod. */
  readonly statusCalls = new Map<string, number>();

  constructor(options: PodSimulatorOptions) {
    this.#client = options.client;
    this.#signal = options.signal;
    this.#concurrency = options.concurrency ?? 1;
    this.#remount = options.remount ?? true;
    this.#reader = options.reader;
    this.#address = options.address ?? "127.0.0.1";
    this.#server = createServer(
      {
        minVersion: "TLSv1.3",
        requestCert: true,
        rejectUnauthorized: false, // decided per request: pods may trust different CAs
        SNICallback: (name, done) => {
          const state = this.#pods.get(name);
          this.dialled.add(name);
          if (state === undefined) done(new Error(`no pod ${name}`));
          else done(null, state.context);
        },
      },
      (request, response) => {
        if (this.silent.has(podKey(request.headers.host ?? ""))) return;
        if (this.unreachable.has(podKey(request.headers.host ?? ""))) request.socket.destroy();
        else this.#answer(request, response);
      },
    );
  }

  /** Starts listening. @returns the admin port of all pods */
  async listen(): Promise<number> {
    await new Promise<void>((resolve) => this.#server.listen(0, this.#address, resolve));
    return (this.#server.address() as AddressInfo).port;
  }

  async close(): Promise<void> {
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
  }

  /** Advances every claim and pod as far as possible; idempotent. @returns the number of ready pods */
  async step(): Promise<number> {
    await this.#forEach(this.#reader.list<ClaimObject>("PersistentVolumeClaim"), (claim) => this.#bind(claim));
    const pods = this.#reader.list<PodObject>("Pod").filter((pod) => !this.unreachable.has(keyText(keyOf(pod))));
    let ready = 0;
    await this.#forEach(pods, async (pod) => {
      ready += (await this.#start(pod)) ? 1 : 0;
    });
    return ready;
  }

  async #forEach<T>(items: readonly T[], work: (item: T) => Promise<void>): Promise<void> {
    const queue = items.values(); // shared: each worker takes the next one
    const worker = async () => {
      for (const item of queue) await work(item);
    };
    await Promise.all(Array.from({ length: this.#concurrency }, worker));
  }

  /** Gives the claim a volume of its own, which the volume controller then binds; a grown claim gets its new size. */
  async #bind(claim: ClaimObject): Promise<void> {
    const { storage } = claim.spec.resources.requests;
    const { name, namespace, uid = "" } = claim.metadata;
    if (this.held.has(`${namespace}/${name}`)) return;
    if (claim.status?.phase === "Bound" && claim.status.capacity?.storage === storage) return;
    if (claim.status?.phase !== "Bound" && this.#volumes.get(uid) === storage) return;
    const volume = {
      apiVersion: "v1",
      kind: "PersistentVolume",
      metadata: { name: `pv-${uid}` },
      spec: {
        capacity: { storage },
        accessModes: ["ReadWriteOnce"],
        persistentVolumeReclaimPolicy: "Retain",
        storageClassName: claim.spec.storageClassName ?? "",
        hostPath: { path: `/nowhere/${uid}` },
        claimRef: { apiVersion: "v1", kind: "PersistentVolumeClaim", name, namespace, uid },
      },
    };
    const options = { contentType: "application/apply-patch+yaml", fieldManager: "pod-stand-in", force: true } as const;
    await this.#client.patch({ resource: VOLUMES, key: keyOf(volume) }, volume, options, this.#signal);
    this.#volumes.set(uid, storage);
    if (claim.status?.phase === "Bound")
      await this.#patchStatus(RESOURCES.PersistentVolumeClaim, claim, { capacity: { storage } });
  }

  /** @returns true when the pod runs */
  async #start(pod: PodObject): Promise<boolean> {
    const { namespace = "", name, uid = "", labels = {}, deletionTimestamp } = pod.metadata;
    if (deletionTimestamp !== undefined) {
      await this.#end(pod);
      return false;
    }
    if (this.#isUnschedulable(pod)) {
      await this.#refuseToSchedule(pod);
      return false;
    }
    const image = pod.spec.containers[0]?.image ?? "";
    if (this.missingImages.has(image)) {
      await this.#refuseImage(pod, image);
      return false;
    }
    if (this.held.has(`${namespace}/${name}`)) return false;
    const node = labels["archivestream.io/node"];
    if (node === undefined) {
      await this.#startBrowser(pod);
      return false;
    }
    const server = `${name}.${node}-headless.${namespace}.svc`;
    const runs = pod.status?.phase === "Running" || this.#started.has(uid);
    if (!this.#remount && runs && this.#pods.has(server)) return true;
    const mounts = this.#mountsOf(pod, node, server);
    if (mounts === undefined) return false;
    if (!isSameMount(mounts, this.#mounts.get(server))) {
      this.#pods.set(server, remounted(this.#pods.get(server), mounted(mounts)));
      this.#mounts.set(server, mounts);
    }
    if (!runs) await this.#markReady(pod);
    this.#started.add(uid);
    return true;
  }

  #mountsOf({ metadata, spec }: PodObject, node: string, server: string): Mounts | undefined {
    const hasVolume = spec.volumes?.some(({ name }) => name === "settings") ?? false;
    this.#tooOld[this.oldImages.has(spec.containers[0]?.image ?? "") ? "add" : "delete"](server);
    return mountsOf(this.#reader, metadata.namespace ?? "", node, hasVolume);
  }

  /** The settings document that a pod uses. @param pod - `namespace/name` */
  settingsOf(pod: string): PodState["settings"] {
    return [...this.#pods].find(([server]) => podKey(server) === pod)?.[1].settings;
  }

  #isUnschedulable(pod: PodObject): boolean {
    const isNew = !this.#started.has(pod.metadata.uid ?? "");
    return pod.spec.nodeSelector !== undefined || (isNew && this.unschedulable.has(keyText(keyOf(pod))));
  }

  /** A browser pod mounts nothing and has no admin port. */
  async #startBrowser(pod: PodObject): Promise<void> {
    const { uid = "", labels } = pod.metadata;
    if (labels?.["app.kubernetes.io/name"] !== "archive-browser" || this.#started.has(uid)) return;
    await this.#markReady(pod);
    this.#started.add(uid);
  }

  /** As the kubelet does when it cannot pull an image. */
  async #refuseImage(pod: PodObject, image: string): Promise<void> {
    const { uid = "" } = pod.metadata;
    if (this.#refused.has(uid)) return;
    const state = { waiting: { reason: "ErrImagePull", message: "not found" } };
    const container = { name: "archive-node", image, imageID: "", ready: false, restartCount: 0, state };
    await this.#patchStatus(RESOURCES.Pod, pod, { phase: "Pending", containerStatuses: [container] });
    this.#refused.add(uid);
  }

  /** As the scheduler does when no machine has the labels that a pod requires. Here machines have no labels. */
  async #refuseToSchedule(pod: PodObject): Promise<void> {
    const { uid = "" } = pod.metadata;
    if (this.#refused.has(uid)) return;
    const message = "0/1 nodes are available: 1 node(s) didn't match Pod's node affinity/selector.";
    const condition = { type: "PodScheduled", status: "False", reason: "Unschedulable", message };
    await this.#patchStatus(RESOURCES.Pod, pod, { conditions: [condition] });
    this.#refused.add(uid);
  }

  /** Confirms that the pod has terminated, which only a kubelet would do. */
  async #end(pod: PodObject): Promise<void> {
    const { namespace = "", name, uid = "", deletionGracePeriodSeconds, finalizers = [] } = pod.metadata;
    if (this.lingering.has(`${namespace}/${name}`)) return;
    // A pod held by a finalizer remains, and would count as ready.
    if (finalizers.length > 0 && this.#started.delete(uid))
      await this.#patchStatus(RESOURCES.Pod, pod, { conditions: conditions("False") });
    if (deletionGracePeriodSeconds === 0) return;
    const grace = { kind: "DeleteOptions", apiVersion: "v1", gracePeriodSeconds: 0 };
    const path = `/api/v1/namespaces/${namespace}/pods/${name}`;
    await this.#client.request({ method: "DELETE", path, body: grace }, this.#signal).catch(() => undefined);
  }

  async #markReady(pod: PodObject): Promise<void> {
    const now = wholeSeconds();
    await this.#patchStatus(RESOURCES.Pod, pod, {
      phase: "Running",
      podIP: this.#address,
      podIPs: [{ ip: this.#address }],
      startTime: now,
      conditions: conditions("True"),
    });
  }

  async #patchStatus(resource: (typeof RESOURCES)["Pod"], object: KubeObject, status: Json): Promise<void> {
    await this.#client.patch(
      { resource, key: keyOf(object) },
      { status },
      { subresource: "status", contentType: "application/merge-patch+json", fieldManager: "pod-stand-in" },
      this.#signal,
    );
  }

  #answer(request: IncomingMessage, response: ServerResponse): void {
    const socket = request.socket as TLSSocket & { readonly servername?: string };
    const server = socket.servername || "";
    const state = this.#pods.get(server);
    const call = `${request.method} ${request.url}`;
    count(this.calls, call);
    const isOperator = socket.authorized && socket.getPeerCertificate().subject?.CN === ADMIN_CLIENT_NAME;
    if (state === undefined || !isOperator) send(response, 403, {});
    else if (call === `GET ${ADMIN_PATHS.status}`) {
      count(this.statusCalls, server);
      this.#sendTagged(request, response, { ...state.status, ...this.#saidBy(server, state) });
    } else if (request.method === "GET") this.#sendTagged(request, response, this.#reportOf(request.url, state));
    else if (call === `POST ${ADMIN_PATHS.departure}`) send(response, 200, this.departure);
    else if (call === `POST ${ADMIN_PATHS.confirmation}`) this.#takeConfirmation(request, response);
    else if (request.method === "PUT") this.#takeDocument(request, response, server);
    else send(response, 404, {});
  }

  /** The part of a pod's status that does not depend on what it has loaded. */
  #saidBy(server: string, { federation, settings }: PodState): object {
    const { backup, objectStore, redis, behind } = this;
    const [pod = ""] = server.split(".");
    const { term = 0, state = "Active", name = `${federation.node}-0` } = federation.primary ?? {};
    const role = {
      term,
      state,
      ...(state === "Active" ? {} : { journalBytes: 0 }),
      ...(objectStore && !pod.includes("-reader-") && { hasBucketFailover: true }),
      ...this.#fencingReport(server, federation),
    };
    const member = pod === name && state !== "Released" ? { member: "primary" } : { member: "replica", behind };
    const ofSettings = {
      ...(this.#tooOld.has(server) && { contract: undefined }),
      settings: this.#settingsReport(settings),
      ...(member.member === "primary" && { hasGroups: settings?.entries.groups !== undefined }),
      ...(settings && { browsers: browserDemand(settings) }),
    };
    return { backup, objectStore, redis, role, ...member, ...ofSettings, ...this.overrides.get(pod)?.(federation) };
  }

  #fencingReport(server: string, { primary }: FederationDocument): object {
    if (!this.supportsFencing) return {};
    const { choice, isRevoked } = primary?.fencing ?? {};
    const isPrimarySilent = this.silent.has(podKey(server.replace(/^[^.]+/, primary?.name ?? "")));
    return { fencing: { choice, isRevoked, isPrimarySilent } };
  }

  #takeConfirmation(request: IncomingMessage, response: ServerResponse): void {
    request.on("data", (body: Buffer) => {
      if (body.includes('"ticket":"issued"')) this.confirmations += 1;
    });
    request.on("end", () => send(response, 200, { ticket: "issued", isNeeded: false }));
  }

  #settingsReport(held: PodState["settings"]): AdminStatus["settings"] {
    const missingSeedLists = Object.values(held?.seedLists ?? {}).filter((hash) => !this.seedLists.has(hash));
    const document = held && { sequence: held.sequence, digest: held.digest, missingSeedLists };
    return { ...(document && { document }), problems: this.settingsProblems };
  }

  #reportOf(path: string | undefined, { federation, settings }: PodState): Report | undefined {
    if (path === ADMIN_PATHS.crawls && this.crawls !== undefined)
      return settings && this.crawls(settings, federation.node);
    if (path === ADMIN_PATHS.collections && this.collections !== undefined)
      return settings && this.collections(settings, federation.node);
    if (path === ADMIN_PATHS.groups) return settings && this.groups?.(settings, federation.node);
    const report = this.reports.get(path ?? "");
    return typeof report === "function" ? report(federation) : report;
  }

  #takeDocument(request: IncomingMessage, response: ServerResponse, server: string): void {
    const field = (["trust", "federation", "settings"] as const).find((name) => request.url === ADMIN_PATHS[name]);
    let body = "";
    request.setEncoding("utf8");
    request.on("data", (part: string) => {
      body += part;
    });
    request.on("end", () => {
      const state = this.#pods.get(server);
      if (this.held.has(podKey(server))) {
        send(response, this.heldStatus, {});
        return;
      }
      if (field === undefined) {
        const list = Buffer.from((JSON.parse(body) as { readonly base64: string }).base64, "base64");
        this.seedLists.set(createHash("sha256").update(list).digest("hex"), list.toString());
        send(response, 200, {});
        return;
      }
      const taken = state === undefined ? undefined : withPushedDocument(state, field, body);
      if (taken !== undefined) this.#pods.set(server, taken);
      send(response, taken === undefined ? 409 : 200, {});
    });
  }

  #sendTagged(request: IncomingMessage, response: ServerResponse, body: object | undefined): void {
    if (body === undefined) {
      send(response, 404, {});
      return;
    }
    const etag = `"${createHash("sha256").update(JSON.stringify(body)).digest("hex").slice(0, 16)}"`;
    response.setHeader("etag", etag);
    if (request.headers["if-none-match"] === etag) {
      count(this.unchanged, `${request.method} ${request.url}`);
      response.writeHead(304).end();
    } else send(response, 200, body);
  }
}

/** As a node whose crawls never end, and that has no delay before scaling down. */
function browserDemand({ entries, browserPods }: NonNullable<PodState["settings"]>): AdminStatus["browsers"] {
  const { addresses = [], crawlsPerPod = 1, maxPods = 0 } = browserPods ?? {};
  const crawls = entries.crawls.filter((crawl) => membersOf(crawl)["browser"] === true).length;
  return { wanted: Math.min(maxPods, Math.ceil(crawls / crawlsPerPod)), held: addresses.length };
}

function wholeSeconds(): string {
  return new Date().toISOString().replace(/\.\d+/, "");
}

function conditions(status: "True" | "False"): readonly object[] {
  const lastTransitionTime = wholeSeconds();
  return ["PodScheduled", "Initialized", "ContainersReady", "Ready"].map((type) => ({
    type,
    status,
    lastTransitionTime,
  }));
}

/** `namespace/name` of a pod, from its server name. */
function podKey(server: string): string {
  const [name = "", , namespace = ""] = server.split(".");
  return `${namespace}/${name}`;
}

function count(counts: Map<string, number>, name: string): void {
  counts.set(name, (counts.get(name) ?? 0) + 1);
}

function send(response: ServerResponse, code: number, body: unknown): void {
  response.writeHead(code, { "content-type": "application/json" }).end(JSON.stringify(body));
}
