import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import { SETTINGS } from "../../../../../test/testkit/operator/archive-node-status.ts";
import { type EffectiveNode, effectiveNode } from "../effective.ts";
import { nodeConfig } from "./node-config.ts";
import { httpRoute } from "./routes.ts";

type Endpoint = NonNullable<EffectiveNode["spec"]["endpoint"]>;

const advertised = "https://archive.example.org:8443";
const gateway = { parentRefs: [{ name: "public", port: 443 }] };
const nodeWith = (endpoint: Endpoint) => effectiveNode(archiveNode({ spec: { endpoint } }), SETTINGS);

test.each<[Endpoint, string | undefined]>([
  [{ publicURL: "https://www.example.org", advertised, gateway }, "https://www.example.org"],
  // Readers may come by another name, which is the one that the OpenID provider knows.
  [{ advertised, gateway }, undefined],
])("the public address of %j is %s", (endpoint, publicUrl) => {
  expect(nodeConfig(nodeWith(endpoint)).publicUrl).toBe(publicUrl);
});

test("a public address may have a path", () => {
  const publicURL = "https://www.example.org/wayback/";
  const node = nodeWith({ publicURL });
  expect(nodeConfig(node).publicUrl).toBe(publicURL);
});

test("the HTTPRoute serves the public host, unless it is an IP address", () => {
  const specOf = (publicURL: string) => httpRoute(nodeWith({ publicURL, advertised, gateway }))["spec"];
  expect(specOf("https://www.example.org/")).toMatchObject({ hostnames: ["archive.example.org", "www.example.org"] });
  expect(specOf("https://192.0.2.1")).toMatchObject({ hostnames: ["archive.example.org"] });
});
