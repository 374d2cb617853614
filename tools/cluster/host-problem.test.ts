import { describe, expect, test } from "vitest";
import { hostProblem, kindProblem, podmanProblem } from "../cluster/host-problem.mjs";

const GIB = 2 ** 30;
const READY = {
  isWarm: false,
  mustCompile: true,
  goVersion: "go1.27.1",
  freeBytes: 50 * GIB,
  cache: "/big/disk",
};

describe("a machine that cannot run clusters gets a hint", () => {
  test.each([
    [
      "Docker without tools",
      { goVersion: undefined, tools: ["kind", "helm"] },
      /Install kind, helm\. Or put micromamba/,
    ],
    ["nothing to install or compile with", { goVersion: undefined }, /Nothing.*micromamba on PATH.*or Go 1\.27/],
    ["old Go", { goVersion: "go1.26.9" }, /go1\.26\.9, too old.*micromamba on PATH.*or Go 1\.27/],
    ["disk full", { freeBytes: 3.21 * GIB }, /Only 3\.2 GiB are free at \/big\/disk, 12 are needed.*ARCHIVE_CACHE/],
    ["disk full, nothing to compile", { freeBytes: 3.21 * GIB, mustCompile: false }, /8 are needed/],
    ["disk full, all built", { freeBytes: 3.21 * GIB, isWarm: true }, /4 are needed/],
  ])("%s", (_name, change, message) => {
    const problem = hostProblem({ ...READY, ...change });
    expect(problem).toMatch(message);
    expect(problem).not.toContain("\n");
  });

  test.each([
    ["everything there", {}],
    ["newer Go", { goVersion: "go1.30" }],
    ["programs can be installed: Go is not needed", { mustCompile: false, goVersion: undefined, freeBytes: 9 * GIB }],
    ["all built: Go is not needed", { isWarm: true, goVersion: undefined, freeBytes: 5 * GIB }],
  ])("no problem reported: %s", (_name, change) => expect(hostProblem({ ...READY, ...change })).toBeUndefined());
});

test("without Docker, only root on a system with apt-get gets podman", () => {
  const debian = { platform: "linux", userId: 0, hasApt: true, dockerProblem: "Docker does not respond" };
  expect(podmanProblem(debian)).toBeUndefined();
  expect(podmanProblem({ ...debian, userId: 1000 })).toMatch(/^Docker does not respond\..*As root/);
  for (const other of [{ platform: "darwin", userId: 501 }, { hasApt: false }])
    expect(podmanProblem({ ...debian, ...other })).toMatch(/^Docker does not respond\.(?!.*root)/);
});

test("kind must create a Kubernetes that the chart accepts", () => {
  const problemOf = (version: string) => kindProblem(`kind v${version} go1.23.4 linux/amd64`);
  for (const version of ["0.26.0", "0.33.0-alpha+3a1f", "0.100.0", "1.0.0"]) expect(problemOf(version)).toBeUndefined();
  for (const version of ["0.25.0", "0.9.0"]) expect(problemOf(version)).toContain(`kind is ${version}, `);
  expect(kindProblem("")).toMatch(/does not print a version. Install kind 0\.26 or newer/);
});
