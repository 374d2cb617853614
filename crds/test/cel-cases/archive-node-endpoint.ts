/** Both ways through those rules of ArchiveNode that are about how the node is reached, by the rule's id. */
import { type CelCase, type RuleCases, ref, type Spec } from "./case.ts";

const endpoint = (fields: object): Spec => ({ endpoint: fields });
const mtls = (mode: "Enabled" | "Disabled", advertised: string): Spec => endpoint({ mtls: { mode, advertised } });
const both = (advertised: string, other: string): Spec =>
  endpoint({ advertised, mtls: { mode: "Enabled", advertised: other } });

function node(accepts: readonly CelCase[], refuses: readonly CelCase[]): RuleCases {
  return { kind: "ArchiveNode", accepts, refuses };
}

export const ARCHIVE_NODE_ENDPOINT_CASES: Readonly<Record<string, RuleCases>> = {
  "endpoint-advertised-https": node(
    [{ why: "https", spec: endpoint({ advertised: "https://archive.example" }) }],
    [
      { why: "http", spec: endpoint({ advertised: "http://archive.example" }) },
      { why: "no scheme", spec: endpoint({ advertised: "archive.example" }) },
    ],
  ),
  "endpoint-public-url-form": node(
    [
      { why: "a host", spec: endpoint({ publicURL: "https://archive.example" }) },
      { why: "a path prefix", spec: endpoint({ publicURL: "https://example.org/library/wayback/" }) },
      { why: "a port and a final slash", spec: endpoint({ publicURL: "http://archive.example:8080/" }) },
    ],
    [
      { why: "a query", spec: endpoint({ publicURL: "https://example.org/archive?a" }) },
      { why: "a parent folder", spec: endpoint({ publicURL: "https://example.org/a/../b" }) },
      { why: "no scheme", spec: endpoint({ publicURL: "archive.example" }) },
    ],
  ),
  "endpoint-mtls-advertised-https": node(
    [{ why: "https", spec: mtls("Enabled", "https://archive.example:8445") }],
    [{ why: "http", spec: mtls("Enabled", "http://archive.example:8445") }],
  ),
  "endpoint-mtls-advertised-enabled": node(
    [
      { why: "an open port with an address", spec: mtls("Enabled", "https://archive.example:8445") },
      { why: "an open port", spec: endpoint({ mtls: { mode: "Enabled" } }) },
      { why: "a closed port", spec: endpoint({ mtls: { mode: "Disabled" } }) },
      { why: "nothing", spec: endpoint({ mtls: {} }) },
    ],
    [
      { why: "the address of a closed port", spec: mtls("Disabled", "https://archive.example:8445") },
      { why: "an address alone", spec: endpoint({ mtls: { advertised: "https://archive.example:8445" } }) },
    ],
  ),
  "endpoint-replay-host-public-url": node(
    [
      {
        why: "both",
        spec: endpoint({ publicURL: "https://www.example.org", replayHost: "https://replay.example.org" }),
      },
    ],
    [
      { why: "no public URL", spec: endpoint({ replayHost: "https://replay.example.org" }) },
      {
        why: "plain HTTP",
        spec: endpoint({ publicURL: "http://www.example.org", replayHost: "https://replay.example.org" }),
      },
    ],
  ),
  "endpoint-mtls-own-address": node(
    [
      { why: "two ports", spec: both("https://archive.example", "https://archive.example:8445") },
      { why: "two hosts", spec: both("https://archive.example", "https://mtls.archive.example") },
    ],
    [{ why: "one address", spec: both("https://archive.example", "https://archive.example") }],
  ),
  "proxy-needs-certificate": node(
    [
      { why: "a Secret", spec: { ...endpoint({ termination: "Proxy" }), tls: { secretRef: ref("web") } } },
      {
        why: "an issuer",
        spec: { ...endpoint({ termination: "Proxy" }), tls: { certManager: { issuerRef: ref("company") } } },
      },
      { why: "TLS ends at the node", spec: endpoint({ termination: "Node" }) },
    ],
    [{ why: "a certificate that no proxy has", spec: endpoint({ termination: "Proxy" }) }],
  ),
};
