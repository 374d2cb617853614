import { describe, expect, test } from "vitest";
import { failureHint, nodeProblem } from "./failure-hint.mjs";

const GIB = 2 ** 30;

test("a Node version that is too old gets an installation hint; supported versions do not", () => {
  expect(nodeProblem("18.20.4")).toMatch(/^Node is 18\.20\.4, too old\. Install Node 26 or newer/);
  for (const version of ["8.17.0", "24.21.0", "25.9.0"]) expect(nodeProblem(version)).toContain("too old");
  for (const version of ["26.0.0", "27.1.0", "100.1.0"]) expect(nodeProblem(version)).toBeUndefined();
});

describe("a failure caused by the environment gets a hint", () => {
  test.each([
    ["a full cache, whatever the program said", "exit code 1", 3 * 2 ** 20, /full at \/cache.*ARCHIVE_CACHE/],
    ["another full disk", "write /other/x: no space left on device", 50 * GIB, /df -h/],
    ["the same in Node's words", "ENOSPC: no space left", 50 * GIB, /df -h/],
    ["no network, by Go", "dial tcp: lookup proxy.golang.org: no such host", 50 * GIB, /needs the network/],
    ["no network, by apt", "Temporary failure resolving 'deb.debian.org'", 50 * GIB, /needs the network/],
    ["no network, by npm", "getaddrinfo ENOTFOUND registry.npmjs.org", 50 * GIB, /needs the network/],
  ])("%s", (_name, message, bytes, hint) => {
    const line = failureHint(message, [
      ["/none", undefined],
      ["/cache", bytes],
    ]);
    expect(line).toMatch(hint);
    expect(line).not.toContain("\n");
  });

  test("other failures, and those that already have a hint, get none", () => {
    expect(
      failureHint("Free some, or set ARCHIVE_CACHE to a folder on a larger disk.", [["/cache", 0]]),
    ).toBeUndefined();
    expect(failureHint("3 tests failed", [["/cache", 50 * GIB]])).toBeUndefined();
  });
});
