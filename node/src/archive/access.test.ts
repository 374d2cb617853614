import { expect, test } from "vitest";
import type { CollectionConfig } from "../contract/settings/collections.ts";
import { AccessPolicy } from "./access.ts";
import { grantsOf, type Role } from "./caller.ts";

test("networks open a collection to IP addresses in them, and to no other value from a proxy", () => {
  const room: CollectionConfig = {
    name: "room",
    access: "Private",
    embargoSeconds: 0,
    exclude: [],
    networks: ["192.0.2.0/24"],
  };
  const policy = new AccessPolicy([room]);
  const opens = (address: string) => [
    policy.isInReadingRoom(address),
    policy.allReadable({ kind: "anonymous", address }).length === 1,
  ];
  expect(opens("192.0.2.7")).toEqual([true, true]);
  expect(opens("::ffff:192.0.2.7")).toEqual([true, true]);
  for (const other of ["198.51.100.7", "2001:db8::1", "192.0.2.7:5678", "unknown", ""]) {
    expect(opens(other)).toEqual([false, false]);
  }
});

test("only an administrator gets the files with withdrawn pages", () => {
  const access = new AccessPolicy([{ name: "web", access: "Public", embargoSeconds: 0, exclude: [] }]);
  const gets = (role: Role) => access.isUnrestricted({ kind: "token", grants: grantsOf(role, "web") }, "web");
  expect([gets("reader"), gets("contributor"), gets("administrator")]).toEqual([false, false, true]);
});

test("a contributor can upload, and only an administrator can restore a withdrawn file", () => {
  const access = new AccessPolicy([{ name: "web", access: "Public", embargoSeconds: 0, exclude: [] }]);
  const upload = (role: Role, again: boolean) =>
    access.uploadable({ kind: "token", grants: grantsOf(role, "web") }, "web", again).name;
  expect(upload("contributor", false)).toBe("web");
  expect(() => upload("contributor", true)).toThrow(expect.objectContaining({ code: "ROLE_TOO_LOW" }));
  expect(upload("administrator", true)).toBe("web");
  expect(access.uploadable({ kind: "token" }, "web", true).name).toBe("web");
});

test("holders limit who mirrors, and custody follows a peer to its new identity", () => {
  const open = { access: "Public", embargoSeconds: 0, exclude: [] } satisfies Partial<CollectionConfig>;
  const collections: readonly CollectionConfig[] = [
    { ...open, name: "open" },
    { ...open, name: "limited", holders: ["holder"], custodians: ["old"] },
    { ...open, name: "private", access: "Private", holders: ["holder"], custodians: ["old"] },
  ];
  const access = new AccessPolicy(collections, undefined, (nodeId) => (nodeId === "old" ? "new" : nodeId));
  const mirroredBy = (nodeId: string) =>
    access.allMirrorable({ kind: "peer", nodeId, isTrusted: true }).map(({ name }) => name);
  expect(["other", "holder", "old", "new"].map(mirroredBy)).toEqual([
    ["open"],
    ["open", "limited"],
    ["open"],
    ["open", "limited", "private"],
  ]);
});
