/** An ArchiveNode is deleted with its volume and Secrets, and rebuilt from its exported key and one mirror, as the manual says. */
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { API_VERSION } from "@archivestream/crds";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { buildProgram } from "../../build/programs.mjs";
import { sampleFile } from "../testkit/clients/uploads.ts";
import { CLUSTER_WAIT, COLLECTION, DeliveredArchives, NAMESPACE } from "../testkit/cluster/delivered-archives.ts";
import { e2eCluster, kubectl, provideRestrictedNamespace } from "../testkit/cluster/e2e-cluster.ts";
import { applyObjects, federationPeer } from "../testkit/cluster/peering-in-cluster.ts";
import { pluginFor } from "../testkit/cluster/plugin-in-cluster.ts";
import { type TempDir, tempDir } from "../testkit/temp-dir.ts";

const POLL = { timeout: CLUSTER_WAIT.deadlineMs, interval: CLUSTER_WAIT.everyMs };
const REMINDER = '{.status.conditions[?(@.type=="IdentityNotExported")].status}';

const cluster = e2eCluster();
const archives = new DeliveredArchives(cluster);
const plugin = pluginFor(cluster);
const file = sampleFile({ name: "mirrored", pages: 2 });
const hidden = file.urls[1] ?? "";
const custodians = [{ peerRef: { name: "annex" } }];
const ORIGINAL = {
  storage: { size: "1Gi", retention: "Delete" },
  collections: [{ name: COLLECTION, access: "Public", custodians, exclude: [hidden] }],
};
let folder: TempDir;
let nodeID: string;

function identity(action: string): Promise<string> {
  const [key, passphrase] = [join(folder.path, "identity.pem"), join(folder.path, "passphrase")];
  return plugin("identity", action, "library", key, "--passphrase-file", passphrase);
}

async function loseAndCreate(spec: object): Promise<void> {
  await archives.kubectl("delete", "archivenode", "library");
  const left = () => archives.kubectl("get", "pod,pvc,secret", "-l", "archivestream.io/node=library", "-o", "name");
  await expect.poll(left, POLL).toBe("");
  await archives.kubectl("delete", "secret", "library-identity", "--ignore-not-found");
  expect(await identity("import")).toBe(nodeID);
  await archives.applyArchive("library", spec);
  await archives.ready("archivenode/library");
  expect(await archives.field("archivenode/library", "{.status.nodeID}")).toBe(nodeID);
  await archives.ready("--all", "federationpeers");
}

/** @param name - of a new file, which the mirror must get */
async function expectRebuilt(name: string): Promise<void> {
  await archives.untilHeld("library-0", file);
  expect(await archives.get("library-0", `/${COLLECTION}/2030id_/${hidden}`)).not.toContain(file.word);
  await expect.poll(() => plugin("collection", "library", "restores"), POLL).not.toContain(COLLECTION);
  const later = sampleFile({ name, pages: 1 });
  await archives.upload("library", later);
  await archives.untilHeld("annex-0", later);
}

describe("a lost archive", { tags: "full" }, () => {
  beforeAll(async () => {
    folder = await tempDir("rebuild");
    await writeFile(join(folder.path, "passphrase"), "twelve characters or more");
    await Promise.all([buildProgram("kubectl"), provideRestrictedNamespace(cluster, NAMESPACE)]);
    await archives.applyArchive("library", ORIGINAL);
    await archives.applyArchive("annex", { collections: [{ name: "own", access: "Public" }] });
    const mirror = { name: COLLECTION, peerRef: { name: "library" }, collection: COLLECTION };
    const spec = { nodeSelector: { matchLabels: { archive: "annex" } }, mirror };
    await applyObjects(
      cluster,
      ...["library", "annex"].map((name) => federationPeer(NAMESPACE, name, { nodeRef: { name } })),
      { apiVersion: API_VERSION, kind: "SyncPolicy", metadata: { namespace: NAMESPACE, name: "mirror" }, spec },
    );
    await archives.ready("--all", "archivenodes");
    await archives.upload("library", file);
    await archives.untilHeld("annex-0", file);
  });
  afterAll(async () => {
    await kubectl(cluster, ["delete", "namespace", NAMESPACE, "--timeout=180s"]);
    await folder.remove();
  });

  test("has asked for the export of its identity until that was done", async () => {
    await expect.poll(() => archives.field("archivenode/library", REMINDER), POLL).toBe("True");
    nodeID = await archives.field("archivenode/library", "{.status.nodeID}");
    expect(await identity("export")).toBe(nodeID);
    expect(await readFile(join(folder.path, "identity.pem"), "utf8")).toContain("BEGIN ENCRYPTED PRIVATE KEY");
    await expect.poll(() => archives.field("archivenode/library", REMINDER), POLL).toBe("");
  });

  test("gets its identity and files back by its earlier manifest alone", async () => {
    await loseAndCreate(ORIGINAL);
    await expectRebuilt("second");
  });

  test("gets its rules back too, if the manifest lacks the collection", async () => {
    await loseAndCreate({ collections: [{ name: "new", access: "Public" }] });
    await plugin("collection", "library", "restore", `https://annex.${NAMESPACE}.svc:8443`);
    await expectRebuilt("third");
  });
});
