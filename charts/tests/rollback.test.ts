/**
 * A rollback to a release that cannot read the archives' indexes is refused by the API server, before anything changes.
 *
 * @module-tag system
 */
import { cp, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, expect, test } from "vitest";
import { MIGRATIONS } from "../../node/src/archive/catalog/schema.ts";
import { startApiServer } from "../../test/testkit/api-server/api-server.ts";
import { tempDir } from "../../test/testkit/temp-dir.ts";
import { waitUntil } from "../../test/testkit/wait-until.ts";
import { envFor } from "../../tools/cluster/kind.mjs";
import { output } from "../../tools/scripts/command.mjs";

const CHART = fileURLToPath(new URL("../archive-operator", import.meta.url));
const FORMAT = `archivestream.io/storage-format: "${MIGRATIONS.length}"`;
const REFUSED = `would stop the archives: their indexes have storage format ${MIGRATIONS.length}`;
const RELEASE = "archive-operator";
/** An API server without a kubelet cannot run the Job of the uninstall hook. */
const NO_HOOKS = "--no-hooks";
const cleanUp = new AsyncDisposableStack();
let env: Record<string, string>;
let olderChart: string;

const helm = (...args: readonly string[]) => output("helm", [...args, "--namespace", "guarded"], { env });
const kubectl = (...args: readonly string[]) => output("kubectl", [...args, "--namespace", "guarded"], { env });
const labelledWith = (...kinds: readonly string[]) => {
  const path = "jsonpath={.items[*].metadata.labels.helm\\.sh/chart}";
  const selector = `app.kubernetes.io/instance=${RELEASE}`;
  return kubectl("get", kinds.join(), "-l", selector, "-o", path).then((text) => [...new Set(text.split(" "))]);
};

/** The API server loads policies asynchronously. */
function untilGuard(isActive: boolean) {
  const probe = ["label", "crd/archivenodes.archivestream.io", "helm.sh/chart=old", "--overwrite", "--dry-run=server"];
  const refuses = async () => String(await kubectl(...probe).catch(String)).includes(REFUSED);
  return waitUntil("the guard to change", async () => (await refuses()) === isActive, { deadlineMs: 60_000 });
}

beforeAll(async () => {
  const server = await startApiServer({ signal: AbortSignal.timeout(150_000) });
  cleanUp.defer(() => server.stop());
  env = envFor(server.kubeconfigPath);
  olderChart = cleanUp.use(await tempDir("older-chart")).path;
  await cp(CHART, olderChart, { recursive: true });
  const metadata = await readFile(join(CHART, "Chart.yaml"), "utf8");
  await writeFile(join(olderChart, "Chart.yaml"), metadata.replace(/storage-format: .*/, 'storage-format: "1"'));
});
afterAll(() => cleanUp.disposeAsync());

test("Chart.yaml states the schema version of the catalog", async () => {
  expect(await readFile(join(CHART, "Chart.yaml"), "utf8")).toContain(FORMAT);
});

test("a rollback to an older format is refused each time, and changes neither CRDs nor operator", async () => {
  await helm("install", RELEASE, olderChart, "--create-namespace");
  await helm("upgrade", RELEASE, CHART);
  await untilGuard(true);
  const kinds = ["crd", "deployment", "clusterrole", "role", "networkpolicy"];
  const before = await labelledWith(...kinds);
  expect(before).toHaveLength(1);
  await expect(helm("rollback", RELEASE, "1")).rejects.toThrow(REFUSED);
  await expect(helm("upgrade", RELEASE, olderChart)).rejects.toThrow(REFUSED);
  expect(await labelledWith(...kinds)).toEqual(before);
});

test("a rollback within the same format is allowed", async () => {
  await helm("rollback", RELEASE, "2");
  expect(await helm("status", RELEASE)).toContain("STATUS: deployed");
});

test("a release of the same name in another namespace is not governed by this guard", async () => {
  const values = ["--set", "crds.enabled=false,admissionPolicies.enabled=false,className=other"];
  const other = (...args: readonly string[]) => output("helm", [...args, "--namespace", "other"], { env });
  await other("install", RELEASE, CHART, "--create-namespace", ...values);
  await other("upgrade", RELEASE, olderChart, ...values);
  expect(await other("status", RELEASE)).toContain("STATUS: deployed");
  await other("uninstall", RELEASE, NO_HOOKS);
});

test("after an uninstall, the older chart is refused until the command in the message is run", async () => {
  await helm("uninstall", RELEASE, NO_HOOKS);
  const refusal = await helm("install", RELEASE, olderChart).catch(String);
  expect(refusal).toContain(REFUSED);
  expect(refusal).toMatch(/If the newer operator never started, .* without a rebuild/);
  expect(await kubectl("get", "deployment", "-o", "name")).toBe("");
  const [, command = ""] = /run "kubectl (.*?)"/.exec(refusal) ?? [];
  await kubectl(...command.split(" "));
  await untilGuard(false);
  await helm("upgrade", "--install", RELEASE, olderChart);
  expect(await labelledWith("crd", "deployment")).toEqual([expect.stringMatching(/_storage\.1$/)]);
});
