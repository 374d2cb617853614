/**
 * The operator is upgraded before its CRDs, as happens where those are installed by other means.
 *
 * @module-tag system
 */
import { readFile } from "node:fs/promises";
import { inspect } from "node:util";
import { API_VERSION, type Crawl } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { SILENT } from "@archivestream/kube-runtime/runtime/log.ts";
import { expect, test } from "vitest";
import { parseDocument } from "yaml";
import { installKinds, KIND_CHECK_MS } from "../testkit/api-server/optional-kinds.ts";
import { federationObjects } from "../testkit/operator/federation-objects.ts";
import { dedicatedOperatorEnv } from "../testkit/operator/operator-env.ts";
import { put, putKind, putKinds } from "../testkit/operator/operator-installation.ts";

const NAMESPACE = "released";
const POLL = { timeout: 60_000 };
const RELEASED = ["archivenodes", "federationpeers", "syncpolicies"] as const;
const SEEDS = ["https://example.org/"];

/** Without `status.crawls`, which stands for a field that the operator has and its CRDs lack. */
async function releasedKind(plural: string): Promise<KubeObject> {
  const document = parseDocument(
    await readFile(new URL(`../../crds/released/${plural}.yaml`, import.meta.url), "utf8"),
  );
  document.deleteIn([
    "spec",
    "versions",
    0,
    "schema",
    "openAPIV3Schema",
    "properties",
    "status",
    "properties",
    "crawls",
  ]);
  return document.toJS() as KubeObject;
}

test("archives work without the kinds Crawl and FederationGroup, which work once they are installed", {
  tags: "full",
}, async () => {
  await using world = await dedicatedOperatorEnv({ namespace: NAMESPACE, kinds: false, deadlineMs: POLL.timeout });
  const released = await Promise.all(RELEASED.map(releasedKind));
  await installKinds(world.admin, world.signal, ...released);
  const failures: string[] = [];
  const note = (data: object) => void failures.push(inspect(data));
  const operator = await world.startOperator({ remount: false, log: { ...SILENT, warn: note, error: note } });
  const finished = { phase: "Complete", result: "Finished", pages: 7, bytes: 700, failures: 0 } as const;
  operator.standIn.crawls = ({ crawlVersions = {} }) => ({
    crawls: [{ name: "own" }, ...Object.entries(crawlVersions).map(([name, version]) => ({ name, version }))].map(
      (named) => ({ ...named, ...finished }),
    ),
  });
  await world.create("alpha", { crawl: [{ name: "own", seeds: SEEDS }] });
  await expect.poll(() => failures.join(), POLL).toContain("field not declared in schema");
  await expect.poll(() => operator.standIn.settingsOf(`${NAMESPACE}/alpha-0`)?.entries.crawls, POLL).toHaveLength(1);

  for (const plural of RELEASED) await putKind(world.admin, plural, world.signal);
  await world.nudge("alpha");
  await world.ready("alpha");
  await expect.poll(async () => (await world.node("alpha"))?.status?.crawls, POLL).toMatchObject([{ pages: 7 }]);

  await expect.poll(() => failures.join(), POLL).toContain("kind: 'FederationGroup'");

  await putKinds(world.admin, world.signal);
  operator.skip(KIND_CHECK_MS);
  await world.edit("ArchiveNode", "alpha", { spec: { allowInCrawls: { collections: ["default"] } } });
  const spec = { nodes: [{ name: "alpha" }], collection: "default", seeds: SEEDS };
  const crawl = { apiVersion: API_VERSION, kind: "Crawl", metadata: { namespace: NAMESPACE, name: "site" }, spec };
  await put(world.admin, crawl as KubeObject, world.signal);
  const phase = async () => (await world.get<Crawl & KubeObject>("Crawl", "site"))?.status?.phase;
  await expect.poll(phase, POLL).toBe("Complete");
  await federationObjects(world).group("heritage", { nodeRef: { name: "alpha" }, space: "1Gi" });
  await expect.poll(() => operator.standIn.settingsOf(`${NAMESPACE}/alpha-0`)?.entries.groups, POLL).toHaveLength(1);
});
