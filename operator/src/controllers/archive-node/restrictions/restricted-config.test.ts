/** Which changes of a spec that cannot be applied take effect all the same. */
import type { CollectionConfig, NodeConfig } from "@archivestream/node/contract";
import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/archive-node-builder.ts";
import { SETTINGS } from "../../../../../test/testkit/archive-node-status.ts";
import { effectiveNode } from "../effective.ts";
import { nodeConfig } from "../resources/node-config.ts";
import { restrictedConfig } from "./restricted-config.ts";

type Change = Partial<CollectionConfig>;
const NEWS: CollectionConfig = { name: "news", access: "Public", embargoSeconds: 0, exclude: [] };
const BASE = nodeConfig(effectiveNode(archiveNode({}), SETTINGS));
const configWith = (change: Change): NodeConfig => ({ ...BASE, collections: [{ ...NEWS, ...change }] });

test.each<[applied: Change, wanted: Change, result: Change]>([
  [{}, { access: "Federation" }, { access: "Federation" }],
  [{ access: "Private" }, {}, { access: "Private" }],
  [{}, { access: "Staff" as "Public" }, { access: "Private" }],
  [{ embargoSeconds: 5 }, { embargoSeconds: 9 }, { embargoSeconds: 9 }],
  [{ embargoSeconds: 5 }, {}, { embargoSeconds: 5 }],
  [{ exclude: ["a.example"] }, { exclude: ["private", "b.example"] }, { exclude: ["a.example", "b.example"] }],
  [{ networks: ["10.0.0.0/8", "::1/128"] }, { networks: ["::1/128", "0.0.0.0/0"] }, { networks: ["::1/128"] }],
  [{}, { name: "other" }, { access: "Private" }],
])("%j with %j becomes %j", (applied, wanted, result) => {
  expect(restrictedConfig(configWith(applied), configWith(wanted))).toEqual(configWith(result));
});

test("roles are taken away, and none is given", () => {
  const withRoles = (...groups: string[]): NodeConfig => ({
    ...BASE,
    login: {
      issuer: "https://login.example",
      clientId: "a",
      roles: groups.map((group) => ({ group, role: "administrator" })),
    },
  });
  expect(restrictedConfig(withRoles("a", "b"), withRoles("b", "c"))).toEqual(withRoles("b"));
  expect(restrictedConfig(withRoles("a"), BASE)).toEqual(BASE);
});
