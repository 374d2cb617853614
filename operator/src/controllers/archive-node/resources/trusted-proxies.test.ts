/** How `spec.endpoint.trustedProxies` reaches the configuration file. */
import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import { SETTINGS } from "../../../../../test/testkit/operator/archive-node-status.ts";
import { effectiveNode } from "../effective.ts";
import { nodeConfig } from "./node-config.ts";

test("an empty list is kept, because without a list the pods trust the nearest proxy", () => {
  const configOf = (endpoint: object) => nodeConfig(effectiveNode(archiveNode({ spec: { endpoint } }), SETTINGS));
  expect(configOf({ trustedProxies: [] }).trustedProxies).toEqual([]);
  expect(configOf({})).not.toHaveProperty("trustedProxies");
});
