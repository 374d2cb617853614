/**
 * `kubectl archive export` and back, with a real API server, operator and nodes. The tests build on each other.
 *
 * @module-tag system
 */
import { execFile } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { createClient } from "@archivestream/node/client";
import { PORTS } from "@archivestream/node/contract";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse, parseAllDocuments } from "yaml";
import type { KubeObject } from "../../kubectl/src/cluster.ts";
import { BIN } from "../../tools/cluster/cache-folder.mjs";
import { output } from "../../tools/scripts/command.mjs";
import { startMonitoredCluster } from "../alerts/monitored-cluster.ts";
import { type ScenarioNamespace, scenarioNamespace } from "../alerts/scenario-namespace.ts";
import { sampleFile } from "../testkit/clients/uploads.ts";
import { type SiteHandler, startWebsite, type Website } from "../testkit/servers/website.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { canMount } from "../testkit/volumes/small-volume.ts";

const TEST_MS = 600_000;
const PROGRAM = join(import.meta.dirname, "../../kubectl/src/main.ts");
const [ADDED, BLOCKED] = ["a".repeat(64), "b".repeat(64)];
const HOSTILE = 'no\n---\nkind: Secret # "\u2028\u202e: *x';
const SECRET = "hunter2";
const [IMPORTED, MIRRORED] = [sampleFile({ name: "imported", pages: 1 }), sampleFile({ name: "theirs", pages: 1 })];
const RULES = {
  access: "Federation" as const,
  embargoSeconds: 30 * 86_400,
  exclude: ["example.org/private"],
  visibilityRules: ["exclude example.org/court to=2015"],
  networks: ["192.0.2.0/24"],
};
/** The kubelet of the tests forwards no ports. */
const FORWARD = `const net = require("net");
const server = net.createServer((client) => {
  const pod = net.connect(${PORTS.web}, process.argv[2]).on("error", () => client.destroy());
  client.on("error", () => pod.destroy()).pipe(pod).pipe(client);
});
server.listen(0, "127.0.0.1", () => console.log("Forwarding from 127.0.0.1:" + server.address().port + " -> web"));`;

describe.skipIf(!canMount())("with real nodes (needs root)", { timeout: TEST_MS }, () => {
  const cleanUp = new AsyncDisposableStack();
  let east: ScenarioNamespace;
  let west: ScenarioNamespace;
  let library: Awaited<ReturnType<typeof clientOf>>;
  let site: Website;
  let folder: string;
  let options: readonly string[];
  let before: unknown;
  let downloads = 0;

  async function clientOf(place: ScenarioNamespace) {
    const secret = await place.get<never>("Secret", "library-access");
    const token = atob((secret as KubeObject | undefined)?.data?.["token"] ?? "").trim();
    return createClient({ server: `http://${place.pod("library-0").address}:${PORTS.web}`, token, allowHttp: true });
  }
  const kubectl = (input: string, ...args: readonly string[]) =>
    output(join(BIN, "kubectl"), [...options, ...args], { input });
  const plugin = (...args: readonly string[]) =>
    promisify(execFile)(process.execPath, [PROGRAM, "export", "library", ...args, ...options], {
      env: { ...process.env, PATH: `${folder}:${process.env["PATH"]}` },
    });
  const objectsIn = (text: string) => parseAllDocuments(text).map((document) => document.toJS() as KubeObject);
  const objects = async () =>
    (JSON.parse(await kubectl("", "get", "archivestream", "-o", "json")) as { items: KubeObject[] }).items;

  /** What must be the same after the move. */
  async function facts() {
    const collections = (await library.call("collection-list", {})).map(({ value }) => ({
      ...value,
      description: undefined,
    }));
    collections.sort((one, other) => one.name.localeCompare(other.name));
    const files = collections.map(({ name }) => library.call("file-list", { collection: name }));
    const own = collections.filter(({ mirror }) => mirror === undefined);
    const groups = await library.call("group-list", {});
    return {
      collections,
      files: await Promise.all(files),
      sites: await Promise.all(own.map(({ name }) => library.call("site-record-list", { collection: name }))),
      crawls: (await library.call("crawl-list", {})).map(({ round, pages }) => `${round} ${pages}`).sort(),
      groups: groups.map(({ id, state, members }) => [id, state, members.map((one) => [one.nodeId, one.isApproved])]),
      fetches: { pages: site.asked.filter((path) => path === "/").length, downloads },
    };
  }

  function applyCatalog(catalog: string) {
    const object = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "library-translations" } };
    return kubectl(JSON.stringify({ ...object, data: { "fr.arb": catalog } }), "apply", "-f", "-");
  }

  beforeAll(async () => {
    const file: SiteHandler = ({ method }, response) => {
      if (method === "GET") downloads += 1;
      response.end(IMPORTED.bytes);
    };
    const pages = { "/": "<title>Town</title><p>News", "/old.warc.gz": file, [`/old.warc.gz?s=${SECRET}`]: file };
    site = cleanUp.use(await startWebsite(pages));
    const cluster = cleanUp.use(await startMonitoredCluster());
    [east, west] = [await scenarioNamespace(cluster), await scenarioNamespace(cluster)];
    options = ["--kubeconfig", cluster.world.server.kubeconfigPath, "-n", east.namespace];
    await Promise.all([
      east.archive("library", {
        allowInBrowser: { hosts: [new URL(site.url).host] },
        allowInCrawls: { networks: ["127.0.0.1/32"] },
      }),
      west.archive("library"),
    ]);
    folder = cleanUp.use(await tempDir("export")).path;
    await writeFile(join(folder, "forward.cjs"), FORWARD);
    const forward = `exec "${process.execPath}" "${folder}/forward.cjs" ${east.pod("library-0").address}`;
    const script = `#!/bin/sh\ncase "$*" in *port-forward*) ${forward};; esac\nexec "${BIN}/kubectl" "$@"\n`;
    await writeFile(join(folder, "kubectl"), script, { mode: 0o755 });
    library = await clientOf(east);
  }, TEST_MS);
  afterAll(() => cleanUp.disposeAsync());

  test("an administrator sets the archive up through its API", async () => {
    const museum = await clientOf(west);
    const peer = (await west.node("library"))?.status?.nodeID ?? "";
    await west.upload("library", MIRRORED);
    await library.call("peer-accept", { text: (await museum.call("peer-invite", {})).text });
    await east.eventually("the invited peer", async () => (await objects()).some(({ spec }) => spec?.["invitedBy"]));
    await museum.call("group-create", { name: "museums", space: 1e6 });
    const { text: invitation } = await museum.call("group-invite", { name: "museums" });
    await library.call("group-join", { invitation, space: 1e6 });
    await library.call("group-create", { name: "our_group", space: 2 ** 20, graceSeconds: 3_600 });
    await library.call("mirror-save", {
      name: "theirs",
      peer,
      collection: "default",
      rules: { exclude: ["a.example"] },
    });
    for (const archive of [library, museum]) await archive.call("collection-save", { name: "maps", access: "Public" });
    await library.call("policy-save", { name: "pull", peers: [peer], include: ["maps"], intervalSeconds: 3_600 });
    await library.call("peer-save", {
      nodeId: ADDED,
      name: "Town: #1",
      addresses: ["https://127.0.0.1:1"],
      suspend: true,
    });
    await library.call("peer-block", { nodeId: BLOCKED });

    const [name, collection] = ["local_news", "local_news"];
    await library.call("collection-save", {
      name,
      publicName: "town",
      ...RULES,
      quota: 2 ** 30,
      custodians: [peer],
      group: "our_group",
    });
    await library.call("collection-describe", { name, title: "yes", text: HOSTILE, language: "de", isSilent: true });
    await library.call("site-save", { collection, host: "example.org", title: "1e3", featured: true });
    const club = { address: `${site.url}/Club`, subjects: ["no"], privateNote: "asked", networks: ["127.0.0.1/32"] };
    await library.call("site-record-change", { collection, sites: [{ ...club, depth: 0, exclude: ["/diary"] }] });
    await library.call("source-add", { name: "old", collection, from: { urls: [`${site.url}/old.warc.gz`] } });
    await library.call("source-add", {
      name: "signed",
      collection,
      from: { urls: [`${site.url}/old.warc.gz?s=${SECRET}`] },
    });
    const crawl = {
      seed: `${site.url}/`,
      collection,
      schedule: "0 0 29 2 *",
      timeZone: "Europe/Berlin",
      networks: "private" as const,
    };
    const id = await library.call("crawl-start", crawl);
    await library.call("crawl-start", { ...crawl, publish: true, credentials: { [site.url]: `user:${SECRET}` } });
    await library.call("crawl-repeat", { id });
    await library.call("notification-save", { name: "default", webhook: `${site.url}/${SECRET}` });
    await library.call("watch-save", { name: "ferns", query: "fern", destinations: ["default"] });
    await library.call("appearance-set", { fields: { name: "Off", termsUrl: "https://example.org/terms" } });
    await library.call("translation-set", { language: "fr", catalog: '{"layout.search": "Chercher"}' });
    await library.call("appearance-set", { fields: { languages: "en,fr" } });
    await library.call("relay-on", {});

    await east.eventually("the files", async () => {
      const lists = await Promise.all([name, "theirs"].map((one) => library.call("file-list", { collection: one })));
      const isOver = (await library.call("crawl-status", { id })).isOver;
      return isOver && downloads === 2 && lists.map(({ files }) => files.length).join() === "2,1";
    });
    before = await facts();
  });

  test("the export has no secrets, is the same each time, and names what it leaves out", async () => {
    const [first, second, patch] = await Promise.all([plugin(), plugin(), plugin("--patch")]);
    expect(second).toEqual(first);
    expect(objectsIn(first.stdout).map(({ kind }) => kind)).toEqual([
      ...["ArchiveCollection", "ArchiveCollection", "Crawl", "FederationPeer", "FederationPeer", "FederationPeer"],
      ...["SyncPolicy", "SyncPolicy", "FederationGroup", "FederationGroup"],
    ]);
    const settings = JSON.stringify(await library.call("settings-list", {}));
    expect(settings + first.stdout + first.stderr + patch.stdout).not.toContain(SECRET);
    expect(first.stdout).not.toMatch(/asfp-invite|uid:|status:|managedFields|ownerReferences/);
    expect(first.stderr).toMatch(/name the pages that are hidden.*--patch.*crawl "requested-\w+": it has a password/s);
    expect(patch.stdout).toContain("create the Secret library-webhook");
    await expect(kubectl(patch.stdout, "apply", "-f", "-")).rejects.toThrow("apiVersion");
  });

  test("with its options, export is still the command of the archive", async () => {
    expect((await plugin("--collection", "theirs")).stdout).toContain(MIRRORED.urls[0]);
  });

  test("the objects become ready, and nothing is duplicated, fetched again or wider", async () => {
    const [{ stdout: manifests }, { stdout: patch }] = await Promise.all([plugin(), plugin("--patch")]);
    await applyCatalog((await library.call("translation-export", { language: "fr", readers: true })).catalog);
    await east.secret("library-webhook", { url: `${site.url}/${SECRET}` });
    const archive = { apiVersion: "archivestream.io/v1alpha1", kind: "ArchiveNode", metadata: { name: "library" } };
    const patches = [{ patch, target: { kind: "ArchiveNode", name: "library" } }];
    await writeFile(
      join(folder, "library.yaml"),
      JSON.stringify({ ...archive, spec: (await east.node("library"))?.spec }),
    );
    await writeFile(join(folder, "objects.yaml"), manifests);
    await writeFile(
      join(folder, "kustomization.yaml"),
      JSON.stringify({ resources: ["library.yaml", "objects.yaml"], patches }),
    );
    await kubectl(patch, "patch", "archivenode", "library", "--type", "merge", "--patch", patch);
    await kubectl(manifests, "apply", "-f", "-");
    const built = objectsIn(await kubectl("", "kustomize", folder)).find(({ kind }) => kind === "ArchiveNode");
    expect(built?.spec).toEqual((await east.node("library"))?.spec);

    const isActive = ({ spec = {} }: KubeObject) => spec["suspend"] !== true && spec["admission"] !== "Blocked";
    await east.eventually("all objects to be ready", async () => {
      const problems = (await objects()).filter(isActive).flatMap(({ kind, metadata, status }) => {
        const ready = status?.conditions?.find(({ type }) => type === "Ready");
        const isReady = ready?.status === "True" && status?.["observedGeneration"] === metadata.generation;
        return isReady ? [] : `${kind} ${metadata.name}: ${ready?.message}`;
      });
      if (problems.length > 0) throw new Error(problems.join("\n"));
      return true;
    });
    await east.eventually("the source to be checked as that of an object", async () => {
      const { managedBy, checkedAt } = await library.call("source-show", { name: "old" });
      return managedBy === "operator" && checkedAt !== undefined;
    });
    expect(await facts()).toEqual(before);
    expect((await objects()).filter(({ kind }) => kind === "FederationPeer")).toHaveLength(3);
    expect((await objects()).find(({ kind }) => kind === "ArchiveCollection")?.spec).toMatchObject({
      description: { title: "yes", text: HOSTILE, silent: true },
      sites: [{ title: "1e3" }],
      siteRecords: [{ subjects: ["no"], privateNetworks: true }],
    });
  });

  test("a second export has nothing new", async () => {
    const [{ stdout, stderr }, patch] = await Promise.all([plugin(), plugin("--patch")]);
    expect(objectsIn(stdout)).toEqual([]);
    expect(parse(patch.stdout)).toEqual({ kind: "ArchiveNode", metadata: { name: "library" } });
    expect(stderr.match(/Left out: \w+/g)).toEqual(["Left out: crawl", "Left out: description", "Left out: source"]);
  });

  test("a translation follows its ConfigMap, and a broken one is reported and keeps its texts", async () => {
    const has = async (translated: number) =>
      (await library.call("translation-list", {})).some(
        (one) => one.owner === "operator" && one.translated === translated,
      );
    expect(await has(1)).toBe(true);
    await applyCatalog('{"layout.search": "Chercher", "layout.copy": "Copier"}');
    await east.eventually("the second text", () => has(2));
    await applyCatalog('{"layout.search" "Chercher"}');
    await east.eventually("the cause in the status", async () =>
      /fr in translations is invalid.*line 1/.test(JSON.stringify((await east.node("library"))?.status)),
    );
    expect(await has(2)).toBe(true);
  });
});
