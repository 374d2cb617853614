/**
 * An installation of the last release, with its own chart and images, is upgraded and rolled back under uploads and reads.
 * `library` has a read replica, the pod of `depot` takes its entries from the configuration file, and `annex` mirrors both.
 * The tests build on each other.
 */
import { setTimeout as delay } from "node:timers/promises";
import { API_VERSION } from "@archivestream/crds";
import { afterAll, describe, expect, test } from "vitest";
import { helmArguments, OPERATOR_NAMESPACE, RELEASE } from "../../demo/kubernetes/release.mjs";
import { containersOf } from "../../tools/cluster/kind.mjs";
import { LAST_RELEASE } from "../../tools/cluster/releases.mjs";
import { output } from "../../tools/scripts/command.mjs";
import { sampleFile } from "../testkit/clients/uploads.ts";
import { type Probe, probeAnonymously } from "../testkit/cluster/anonymous-reader.ts";
import {
  CLUSTER_WAIT,
  COLLECTION,
  DeliveredArchives,
  kindName,
  NAMESPACE,
} from "../testkit/cluster/delivered-archives.ts";
import { e2eCluster, helm, provideRestrictedNamespace, reinstallOperator } from "../testkit/cluster/e2e-cluster.ts";
import { applyObjects, federationPeer } from "../testkit/cluster/peering-in-cluster.ts";
import { type ClusterReader, readInCluster } from "../testkit/cluster/reader-in-cluster.ts";
import {
  canInstallReleased,
  installReleased,
  untilRunning,
  WITHOUT_BROWSER,
} from "../testkit/cluster/released-operator.ts";

const TEST_MS = 20 * 60_000;
const POLL = { timeout: CLUSTER_WAIT.deadlineMs, interval: CLUSTER_WAIT.everyMs };
const UPLOAD_PAUSE_MS = 3_000;
/** Those that get the chart's image. */
const UNPINNED = ["library-0", "library-1", "annex-0"];
const PINNED_TAG = "pinned";

const cluster = e2eCluster();
const archives = new DeliveredArchives(cluster);
const manual = sampleFile({ name: "manual", pages: 3 });
const [open = "", excluded = "", withdrawn = ""] = manual.urls;

const MANUALS = { archive: "library", name: COLLECTION, first: manual, pods: UNPINNED };
const PRIVATE = [
  { archive: "library", name: "staff", first: sampleFile({ name: "staff", pages: 1 }), pods: UNPINNED },
  // A configuration file without collections would publish this one.
  { archive: "depot", name: "default", first: sampleFile({ name: "depot", pages: 1 }), pods: ["depot-0", "annex-0"] },
];
const COLLECTIONS = [MANUALS, ...PRIVATE];
type Collection = typeof MANUALS;

const archiveOf = (pod: string): string => pod.replace(/-\d+$/, "");
const at = (pod: string, path: string): string =>
  `http://${pod}.${archiveOf(pod)}-headless.${NAMESPACE}.svc:8080${path}`;
const pageAt = (pod: string, { name, first }: Collection, url: string): Probe => ({
  url: at(pod, `/${name}/2030id_/${url}`),
  text: first.word,
});
/** They prove that the anonymous reader reaches the pods. */
const PUBLIC_PROBES = [
  ...UNPINNED.map((pod) => pageAt(pod, MANUALS, open)),
  { url: at("depot-0", "/api/v1/collections"), text: '"collections"' },
];
const RESTRICTED_PROBES = [
  ...UNPINNED.flatMap((pod) => [excluded, withdrawn].map((url) => pageAt(pod, MANUALS, url))),
  ...PRIVATE.flatMap((collection) => {
    const { name, first, pods } = collection;
    const [url = ""] = first.urls;
    return pods.flatMap((pod) => [
      pageAt(pod, collection, url),
      { url: at(pod, `/api/v1/collections/${name}/warcs`), text: first.sha256 },
      { url: at(pod, `/api/v1/search?q=${first.word}&scope=local`), text: url },
    ]);
  }),
];

/** The hashes of the files whose upload was acknowledged. */
const acknowledged = new Map(COLLECTIONS.map((collection) => [collection, [collection.first.sha256]]));
let uploads = 0;
let identities: string;
let reader: ClusterReader;
let shownToAnonymous: () => Promise<readonly string[]>;

const nodeIDs = () => archives.field("archivenodes", "{.items[*].status.nodeID}");
const allReady = () => archives.ready("--all", "archivenodes,federationpeers,syncpolicies");
const volumesOf = (pod: string) => archives.field(`pod/${pod}`, "{.spec.volumes[*].name}");

/** The last release starts any other image than its own without the settings document, and `OnDelete` keeps that pod. */
async function pinnedSpec(image: string): Promise<object> {
  const kind = kindName(cluster) ?? "";
  const repository = image.slice(0, image.lastIndexOf(":"));
  const { program, env } = await containersOf(kind);
  const tag = ["ctr", "-n", "k8s.io", "images", "tag", "--force", image, `${repository}:${PINNED_TAG}`];
  await output(program, ["exec", `${kind}-control-plane`, ...tag], { env });
  return { image: { repository, tag: PINNED_TAG }, updateStrategy: { type: "OnDelete" } };
}

async function createArchives(image: string): Promise<void> {
  const custodians = [{ peerRef: { name: "annex" } }];
  const atAnnex = { matchLabels: { archive: "annex" } };
  await archives.applyArchive("annex", { ...WITHOUT_BROWSER, collections: [{ name: "own", access: "Public" }] });
  await applyObjects(
    cluster,
    federationPeer(NAMESPACE, "annex", { nodeRef: { name: "annex" } }),
    ...["library", "depot"].map((name) =>
      federationPeer(NAMESPACE, name, { nodeRef: { name }, nodeSelector: atAnnex }),
    ),
  );
  // Its id must be in the first configuration file of `depot`.
  await archives.ready("archivenode/annex");
  await archives.applyArchive("library", {
    ...WITHOUT_BROWSER,
    replicas: 2,
    collections: [
      { name: COLLECTION, access: "Public", custodians, exclude: [excluded] },
      { name: "staff", access: "Private", custodians },
    ],
  });
  await archives.applyArchive("depot", {
    ...WITHOUT_BROWSER,
    ...(await pinnedSpec(image)),
    collections: [{ name: "default", access: "Private", custodians }],
  });
  const mirrors = COLLECTIONS.map(({ archive, name }) => ({
    apiVersion: API_VERSION,
    kind: "SyncPolicy",
    metadata: { namespace: NAMESPACE, name },
    spec: { nodeSelector: atAnnex, mirror: { name, peerRef: { name: archive }, collection: name } },
  }));
  await applyObjects(cluster, ...mirrors);
  await archives.kubectl("wait", "pod/depot-0", "--for=create", "--timeout=300s");
  await archives.ready("pod/depot-0", "archivenode/library");
}

async function keepUploading(collection: Collection, signal: AbortSignal): Promise<void> {
  await using archive = await archives.connect(collection.archive);
  while (!signal.aborted) {
    uploads += 1;
    const { bytes, sha256 } = sampleFile({ name: `upload${uploads}`, pages: 1 });
    const response = await archive.upload(bytes, collection.name).catch(() => undefined);
    if (response?.status === 201) acknowledged.get(collection)?.push(sha256);
    await delay(UPLOAD_PAUSE_MS);
  }
}

/** Each collection gets files before, during and after the change. */
async function underUploads(change: () => Promise<void>): Promise<void> {
  const untilNextUploads = async () => {
    for (const hashes of acknowledged.values()) {
      const before = hashes.length;
      await expect.poll(() => hashes.length, POLL).toBeGreaterThan(before);
    }
  };
  const stop = new AbortController();
  const uploading = Promise.all(COLLECTIONS.map((collection) => keepUploading(collection, stop.signal)));
  try {
    await untilNextUploads();
    await change();
    await untilNextUploads();
  } finally {
    stop.abort();
    await uploading;
  }
}

/** A holder lists the mirror of a private collection to nobody, so its volume is read. */
async function filesAt(pod: string, collection: Collection): Promise<string> {
  if (archiveOf(pod) !== collection.archive && PRIVATE.includes(collection)) {
    const program = 'fs.readdirSync("/var/lib/archive-node/blobs", { recursive: true }).join()';
    return archives.kubectl("exec", pod, "--", "node", "-p", program);
  }
  const token = await archives.token(archiveOf(pod));
  return archives.get(pod, `/api/v1/collections/${collection.name}/warcs?limit=1000`, token);
}

async function untilEveryUploadIsHeld(): Promise<void> {
  for (const [collection, hashes] of acknowledged) {
    for (const pod of collection.pods) {
      const missing = async () => {
        const files = await filesAt(pod, collection);
        return hashes.filter((hash) => !files.includes(hash));
      };
      await expect.poll(missing, { ...POLL, message: `files of ${collection.name} that ${pod} lacks` }).toEqual([]);
    }
  }
}

async function expectNothingLostOrShown(): Promise<void> {
  await untilEveryUploadIsHeld();
  expect(await shownToAnonymous()).toEqual(PUBLIC_PROBES.map(({ url }) => url).toSorted());
  expect(await nodeIDs()).toBe(identities);
  const { answered, failures } = await reader.soFar();
  expect(failures).toEqual([]);
  expect(answered).toBeGreaterThan(50);
}

describe.runIf(canInstallReleased(cluster))("an installation of the last release", { timeout: TEST_MS }, () => {
  afterAll(() => reinstallOperator(cluster), TEST_MS);

  test("has replicas, mirrors, restrictions and a pod without the settings document", async () => {
    const image = await installReleased(cluster);
    await provideRestrictedNamespace(cluster, NAMESPACE);
    await createArchives(image);
    for (const { archive, name, first } of COLLECTIONS) await archives.upload(archive, first, name);
    await untilEveryUploadIsHeld();
    await using library = await archives.connect("library");
    const takedown = { address: withdrawn, reason: "personal data" };
    const response = await library.send("POST", `/api/v1/collections/${COLLECTION}/withdrawn-pages`, takedown);
    expect(response.status).toBeLessThan(300);
    for (const pod of UNPINNED)
      await expect
        .poll(() => archives.get(pod, `/${COLLECTION}/2030id_/${withdrawn}`), POLL)
        .not.toContain(manual.word);
    identities = await nodeIDs();
    const place = { namespace: NAMESPACE, image };
    const url = `http://library-read.${NAMESPACE}.svc:8080/${COLLECTION}/2030id_/${open}`;
    reader = await readInCluster(cluster, { ...place, url });
    shownToAnonymous = await probeAnonymously(cluster, place, [...PUBLIC_PROBES, ...RESTRICTED_PROBES]);
    expect(await volumesOf("depot-0")).not.toContain("settings");
  });

  test("is upgraded without losing an upload, failing a read, or showing what is restricted", async () => {
    await underUploads(async () => {
      // The smoke test upgrades with `--reuse-values`.
      await helm(cluster, [...helmArguments(cluster.images), "--reset-values"]);
      await untilRunning(archives, UNPINNED, cluster.images?.node.tag);
      await expect.poll(() => volumesOf("depot-0"), POLL).toContain("settings");
      await untilRunning(archives, ["depot-0"], PINNED_TAG);
      await allReady();
    });
    await expectNothingLostOrShown();
    await expect.poll(() => archives.get("library-0", `/api/v1/search?q=${manual.word}`), POLL).toContain(open);
  });

  test("and is rolled back in the same way", async () => {
    await underUploads(async () => {
      await helm(cluster, ["rollback", RELEASE, "1", "-n", OPERATOR_NAMESPACE, "--wait"]);
      await untilRunning(archives, UNPINNED, LAST_RELEASE);
      await allReady();
    });
    await expectNothingLostOrShown();
  });
});
