/** Which changes of a spec that cannot be applied take effect all the same. */
import type { CollectionConfig, NodeConfig } from "@archivestream/node/contract";
import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import { SETTINGS } from "../../../../../test/testkit/operator/archive-node-status.ts";
import { effectiveNode } from "../effective.ts";
import { nodeConfig } from "../resources/node-config.ts";
import { restrictedConfig } from "./restricted-config.ts";

type Change = Partial<CollectionConfig>;
const NEWS: CollectionConfig = { name: "news", access: "Public", embargoSeconds: 0, exclude: [] };
const BASE = nodeConfig(effectiveNode(archiveNode({}), SETTINGS));
const configWith = (change: Change): NodeConfig => ({ ...BASE, collections: [{ ...NEWS, ...change }] });

test("the collections are those of the spec, and removed ones become private", () => {
  const applied = { ...configWith({ name: "old" }), logLevel: "debug" } as const;
  const wanted = configWith({ exclude: ["a.example"] });
  const collections = [...wanted.collections, { ...NEWS, name: "old", access: "Private" }];
  expect(restrictedConfig(applied, wanted)).toEqual({ ...applied, collections });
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
