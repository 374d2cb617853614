import { expect, test } from "vitest";
import { memberOf } from "./member.ts";

const primary = { name: "library-0", url: "https://library-0.library-nodes.default.svc:8443" };

test("a member that is not the configured primary is a read replica", () => {
  expect(memberOf({ primary }, "library-0")).toBe("primary");
  expect(memberOf({ primary }, "library-1")).toBe("replica");
  expect(memberOf({ primary }, "library-01")).toBe("replica");
});

test("a process without a member name ingests files, as does an archive without members", () => {
  expect(memberOf({ primary }, undefined)).toBe("primary");
  expect(memberOf({ primary }, "")).toBe("primary");
  expect(memberOf({}, "library-1")).toBeUndefined();
});
