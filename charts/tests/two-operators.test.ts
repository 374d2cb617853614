/**
 * Two releases in one cluster: the guide's commands install them side by side, and they share no object.
 *
 * @module-tag system
 */
import { readFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, expect, it } from "vitest";
import { type ApiServer, startApiServer } from "../../test/testkit/api-server/api-server.ts";
import { type Manifest, renderRelease } from "../../test/testkit/api-server/chart.ts";
import { envFor } from "../../tools/cluster/kind.mjs";
import { output } from "../../tools/scripts/command.mjs";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));
const ACCOUNTS = ["archive-system", "archive-blue"].map(
  (namespace) => `system:serviceaccount:${namespace}:archive-operator`,
);
let server: ApiServer;

beforeAll(async () => {
  server = await startApiServer({ signal: AbortSignal.timeout(150_000) });
});
afterAll(async () => {
  await server.stop();
});

const shell = (commands: string) =>
  output("bash", ["-euc", commands], { cwd: ROOT, env: envFor(server.kubeconfigPath) });

/** The first block of Helm commands. */
async function guideCommands(): Promise<string> {
  const text = await readFile(new URL("../../docs/operate/many-archives.md", import.meta.url), "utf8");
  const [, commands] = /```sh\n(helm .*?)```/s.exec(text) ?? [];
  if (commands === undefined) throw new Error("the guide has no commands");
  return commands;
}

it("the guide's commands install both; each lets the other write discovered peers", async () => {
  const commands = await guideCommands();
  expect(commands.match(/^helm install/gm)).toHaveLength(2);
  await shell(commands);
  for (const namespace of ["archive-system", "archive-blue"]) {
    expect(await shell(`helm list -n ${namespace} --short`)).toBe("archive-operator");
    const policy = `validatingadmissionpolicy/${namespace}-archive-operator-discovered-peers`;
    const conditions = await shell(`kubectl get ${policy} -o jsonpath='{.spec.matchConditions}'`);
    for (const account of ACCOUNTS) expect(conditions).toContain(account);
  }
});

it("without crds.enabled=false a second release is rejected, because the first owns the CRDs", async () => {
  const install = "helm install archive-operator charts/archive-operator -n archive-red --create-namespace";
  await expect(shell(`${install} --set className=red`)).rejects.toThrow(
    /CustomResourceDefinition .* exists and cannot be imported/,
  );
});

it.each([
  ["of the same name in two namespaces", { name: "archive-operator", namespace: "archive-blue" }],
  ["of two names in one namespace", { name: "blue", namespace: "archive-system" }],
])("releases %s share no object except CRDs", async (_name, second) => {
  const places = (manifests: readonly Manifest[]) =>
    manifests.map(({ kind, metadata }) => `${kind} ${metadata.namespace ?? ""}/${metadata.name}`);
  const everything = ["metrics.secure.enabled=true", "metrics.alerts.enabled=true", "metrics.dashboard.enabled=true"];
  const first = await renderRelease({ name: "archive-operator", namespace: "archive-system" }, everything);
  const other = await renderRelease(second, [...everything, "className=blue", "crds.enabled=false"]);
  expect(other.length).toBeGreaterThan(15);
  const all = places([...first, ...other]);
  expect(all.filter((place, index) => all.indexOf(place) !== index)).toEqual([]);
});
