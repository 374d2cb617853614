/**
 * `kubectl archive status -A` for fifty archives, against a real API server with the real operator.
 *
 * @module-tag system
 */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { ADMIN_PATHS } from "@archivestream/node/contract";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { Overview } from "../../kubectl/src/status/overview.ts";
import { BIN } from "../../tools/cluster/cache-folder.mjs";
import { output } from "../../tools/scripts/command.mjs";
import { dedicatedOperatorEnv, type OperatorEnv } from "../testkit/operator/operator-env.ts";
import type { RunningOperator } from "../testkit/operator/running-operator.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const WAIT = { deadlineMs: 150_000, everyMs: 2_000 };
const PROGRAM = join(import.meta.dirname, "../../kubectl/src/main.ts");
const cleanUp = new AsyncDisposableStack();
let world: OperatorEnv;
let operator: RunningOperator;

const kubectl = (...args: readonly string[]) =>
  output(join(BIN, "kubectl"), ["--kubeconfig", world.server.kubeconfigPath, ...args]);

function status(...args: readonly string[]): Promise<{ code: number | null; stdout: string; stderr: string }> {
  const env = { ...process.env, PATH: `${BIN}:${process.env["PATH"]}`, KUBECONFIG: world.server.kubeconfigPath };
  return new Promise((resolve) => {
    const child = execFile(process.execPath, [PROGRAM, "status", ...args], { env }, (_error, stdout, stderr) =>
      resolve({ code: child.exitCode, stdout, stderr }),
    );
  });
}

/** Waits until exactly these objects are neither healthy nor hibernated, each with the reason of a problem. */
async function untilProblems(wanted: Readonly<Record<string, string>>): Promise<void> {
  const isReported = async () => {
    const { items } = JSON.parse((await status("-A", "-o", "json")).stdout) as Overview;
    const found = items.flatMap(({ name, issues }) =>
      issues.length === 0 ? [] : [[name, issues.map(({ severity, reason }) => `${severity} ${reason}`)]],
    );
    const expected = Object.entries(wanted).map(([name, why]) => [
      name,
      expect.arrayContaining([`Problem ${why}`]) as unknown,
    ]);
    expect(Object.fromEntries(found)).toEqual(Object.fromEntries(expected));
    return true;
  };
  await waitUntil("the problems", isReported, WAIT);
}

beforeAll(async () => {
  world = cleanUp.use(await dedicatedOperatorEnv({ namespace: "north", deadlineMs: WAIT.deadlineMs }));
  const south = await world.beside("south");
  operator = await world.startOperator({ config: { leaderElection: true } });
  for (let index = 0; index < 46; index++) await (index % 2 ? world : south).create(`old-${index}`, { replicas: 0 });
  await world.ready("image", "secret", "copies", "healthy");
  await kubectl("label", "-n", "north", "archivenode", "healthy", "old-1", "team=fine");
}, 300_000);
afterAll(() => cleanUp.disposeAsync());

const BROKEN = { image: "MinimumReplicasUnavailable", secret: "SecretNotFound", copies: "TooFew" };

test("one command finds the three broken archives among fifty", async () => {
  await untilProblems({});
  expect((await status("-A", "--fail-on-problems")).code).toBe(0);

  operator.standIn.missingImages.add("example.test/archive-node:9.9.9");
  await world.edit("ArchiveNode", "image", { spec: { version: "9.9.9" } });
  await world.edit("ArchiveNode", "secret", {
    spec: { backup: { schedule: "@daily", destinationRef: { name: "gone" } } },
  });
  const copies = [{ collection: "default", state: "TooFew", isMirror: false, minCopies: 2 }] as const;
  operator.standIn.reports.set(ADMIN_PATHS.collections, {
    copies: [...copies],
    copiesOmitted: 0,
    mirrors: [],
    transfers: [],
  });
  operator.standIn.overrides.set("copies-0", () => ({ keepsCopies: true }));
  await untilProblems(BROKEN);

  const { code, stdout, stderr } = await status("-A");
  const rows = stdout.split("\n").filter((line) => /^\S/.test(line));
  expect([code, rows.length]).toEqual([0, 50]);
  expect(rows.slice(0, 4).map((row) => row.split(/ +/, 3).join(" "))).toEqual([
    "north/archivenode/copies True Problem",
    "north/archivenode/image False Problem",
    "north/archivenode/secret False Problem",
    "north/archivenode/healthy True",
  ]);
  expect(stdout.replaceAll(/\s+/g, " ")).toContain(
    "9.9.9 cannot be pulled; it has a new spec → correct or revert the last change; correct spec.image or spec.version",
  );
  expect(stdout.split("\n").filter((line) => line.length > 120)).toEqual([]);
  expect(stderr).toMatch(/^NAME +READY +STATUS\n\nArchiveNode \(50\): 3 with problems, 1 healthy, 46 hibernated\n$/);
  expect((await status("-A", "--fail-on-problems")).code).toBe(1);
}, 400_000);

test("a selector limits what is checked", async () => {
  const { code, stdout } = await status("-A", "-l", "team=fine", "--fail-on-problems");
  expect([code, stdout.trim().split("\n").length]).toEqual([0, 2]);
  expect((await status("-A", "-l", "team=mistyped", "--fail-on-problems")).code).toBe(1);
  expect(await status("-o", "yaml")).toMatchObject({ code: 1, stderr: "--output: expected json\n" });
});

test("kinds that a user may not list are named, and fail the check", async () => {
  await kubectl("create", "clusterrole", "few", "--verb=list", "--resource=archivenodes.archivestream.io");
  await kubectl("create", "clusterrolebinding", "few", "--clusterrole=few", "--user=few");
  const args = ["-A", "-l", "team=fine", "--kubeconfig", await world.server.userKubeconfig("few", [])];
  await waitUntil("the role to apply", async () => (await status(...args)).code === 0, WAIT);
  const { code, stderr } = await status(...args, "--fail-on-problems");
  expect(code).toBe(1);
  expect(stderr).toMatch(/Not checked, because you may not list them: .*crawls.*Not checked: whether an operator/s);
});

test("a status that no operator keeps current is a problem", async () => {
  await operator[Symbol.asyncDispose]();
  await world.edit("ArchiveNode", "healthy", { spec: { displayName: "Changed" } });
  const spec = { renewTime: "2020-01-01T00:00:00.000000Z" };
  const { namespace } = world.installation;
  await kubectl("patch", "lease", "archive-operator", "-n", namespace, "--patch", JSON.stringify({ spec }));
  const { items } = JSON.parse((await status("-A", "-l", "team=fine", "--json")).stdout) as Overview;
  expect(items).toMatchObject(Array(2).fill({ ready: "True", state: "Problem", issues: [{ reason: "NoOperator" }] }));
});
