import { expect, test } from "vitest";
import { archiveNode } from "../../../../test/testkit/operator/archive-node-builder.ts";
import { SETTINGS } from "../../../../test/testkit/operator/archive-node-status.ts";
import { type EffectiveNode, effectiveNode } from "./effective.ts";
import type { OutgoingDefaults } from "./outgoing.ts";
import { networkPolicy } from "./resources/network-policy.ts";
import { podTemplate } from "./resources/pod-template.ts";
import { entriesOf } from "./settings/entries.ts";

type Spec = EffectiveNode["spec"];

const FOLDER = "/run/archive-node/credentials";
const CHART: OutgoingDefaults = {
  proxyUrl: "http://proxy.example.org:3128",
  noProxy: [".example.org", "10.0.0.0/8"],
  credentialsFolder: "/proxy-credentials",
};
const OWN = "http://squid.egress.svc:8888";
const ABROAD = {
  name: "abroad",
  seeds: ["https://example.org/"],
  proxy: { url: "http://far.example.net:8118", credentialsRef: { name: "far" } },
};

const nodeWith = (spec: Spec, outgoing?: OutgoingDefaults) =>
  effectiveNode(archiveNode({ spec }), { ...SETTINGS, outgoing });

function variablesOf(node: EffectiveNode): Record<string, unknown> {
  const all = podTemplate(node, "").spec.containers.flatMap(({ env }) => env);
  const outgoing = all.filter(({ name }) => /PROXY|CA_FILE/.test(name));
  return Object.fromEntries(outgoing.map((one) => [one.name, "value" in one && one.value]));
}

test.each<[string, Spec, OutgoingDefaults | undefined, Record<string, string>]>([
  ["no proxy", {}, undefined, {}],
  [
    "the chart's proxy",
    {},
    CHART,
    {
      HTTP_PROXY: "http://proxy.example.org:3128",
      HTTPS_PROXY: "http://proxy.example.org:3128",
      NO_PROXY: ".example.org,10.0.0.0/8",
      ARCHIVE_PROXY_CREDENTIALS: `${FOLDER}/operator.-proxy`,
    },
  ],
  [
    "its own proxy, without the chart's credentials",
    { outgoingProxy: { url: OWN } },
    CHART,
    { HTTP_PROXY: OWN, HTTPS_PROXY: OWN },
  ],
  [
    "its own credentials",
    { outgoingProxy: { url: OWN, credentialsRef: { name: "login" } } },
    CHART,
    { HTTP_PROXY: OWN, HTTPS_PROXY: OWN, ARCHIVE_PROXY_CREDENTIALS: `${FOLDER}/login` },
  ],
  ["a disabled proxy", { outgoingProxy: { mode: "Disabled", url: OWN } }, CHART, {}],
  ["the chart's CAs", {}, { caFolder: "/cas" }, { ARCHIVE_CA_FILE: `${FOLDER}/additional.-cas/ca.crt` }],
])("the pods of an archive with %s", (_name, spec, defaults, expected) => {
  expect(variablesOf(nodeWith(spec, defaults))).toEqual(expected);
});

test("variables of the spec do not send the chart's credentials to another proxy", () => {
  const env = ["http_proxy", "https_proxy", "HTTPS_PROXY"].map((name) => ({ name, value: OWN }));
  const pod = JSON.stringify(podTemplate(nodeWith({ podTemplate: { env } }, CHART), ""));
  expect(pod).toContain("ARCHIVE_PROXY_CREDENTIALS");
  expect(pod).not.toContain(OWN);
});

test("the NetworkPolicy allows the proxies in use", () => {
  const egressOf = (spec: Spec) => JSON.stringify(networkPolicy(nodeWith(spec, CHART), SETTINGS)["spec"]);
  expect(egressOf({ crawl: [ABROAD] })).toMatch(/"port":3128.*"port":8118/);
  const own = egressOf({ outgoingProxy: { url: OWN } });
  expect(own).toMatch(/"port":8888.*metadata.name":"egress"/);
  expect(own).not.toContain("3128");
});

test("relaying and the proxy of a crawl are entries; without spec.relay, administrators decide", () => {
  const entries = (spec: Spec) => entriesOf(nodeWith(spec), {});
  expect(entries({ crawl: [ABROAD], relay: { mode: "Enabled", bandwidth: "1Mi" } })).toMatchObject({
    crawls: [{ proxy: { url: ABROAD.proxy.url, credentials: `${FOLDER}/far` } }],
    relay: [{ enabled: true, maxBytesPerSecond: 2 ** 20 }],
  });
  expect(entries({ relay: { mode: "Disabled" } }).relay).toEqual([{ enabled: false }]);
  expect(entries({})).not.toHaveProperty("relay");
});
