import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import { SETTINGS } from "../../../../../test/testkit/operator/archive-node-status.ts";
import { type EffectiveNode, effectiveNode } from "../effective.ts";
import { nodeConfig } from "./node-config.ts";
import { podVolumes } from "./volumes.ts";

const LOGIN = {
  issuer: "https://login.example.org",
  clientID: "archive",
  roles: [{ group: "staff", role: "contributor", collection: "web" }],
} as const;

const nodeWith = (login: EffectiveNode["spec"]["login"]) =>
  effectiveNode(archiveNode({ spec: login === undefined ? {} : { login } }), SETTINGS);
const loginVolumes = (node: EffectiveNode) => podVolumes(node).filter(({ volume }) => volume.name === "login");

test("pods get the provider, and its Secret as a folder", () => {
  const node = nodeWith({ ...LOGIN, secretRef: { name: "library-login" } });
  const { clientID: clientId, ...others } = LOGIN;
  expect(nodeConfig(node).login).toEqual({ ...others, roles: [], clientId, credentials: "/etc/archive-node/login" });
  expect(loginVolumes(node)).toMatchObject([
    {
      volume: { secret: { secretName: "library-login", optional: true } },
      mount: { mountPath: "/etc/archive-node/login" },
    },
  ]);
});

test("without a Secret the archive is a public client, and without a provider there is nothing", () => {
  expect(nodeConfig(nodeWith(LOGIN)).login).not.toHaveProperty("credentials");
  expect(loginVolumes(nodeWith(LOGIN))).toEqual([]);
  expect(nodeConfig(nodeWith(undefined))).not.toHaveProperty("login");
});
