/** Both ways through the rules of FederationPeer, by the rule's id. */
import { ADDRESSES, type CelCase, ID, type RuleCases, ref, type Spec, selectors, texts } from "./case.ts";

const OTHER_ID = "fedcba9876543210".repeat(4);
const peer = (fields: object): Spec => ({ nodeID: ID, ...fields });
const INVITED = { origin: "Invited", admission: "Approved", invitedBy: { name: "library", nodeID: OTHER_ID } };
const MEMENTO = { protocol: "memento", url: "http://pywb:8080/web/" };
const BASES = {
  good: ["http://pywb:8080/web/", "https://archive.example/cdx"],
  bad: ["ftp://archive.example/", "https://me@archive.example/", "https://archive.example/cdx?url="],
};

function fpeer(accepts: readonly CelCase[], refuses: readonly CelCase[]): RuleCases {
  return { kind: "FederationPeer", accepts, refuses };
}

function onlyForOthers(field: object): RuleCases {
  return fpeer(
    [{ why: "cdx", spec: { ...MEMENTO, protocol: "cdx", ...field } }],
    [
      { why: "no protocol", spec: peer(field) },
      { why: "asfp", spec: peer({ protocol: "asfp", ...field }) },
    ],
  );
}

export const FEDERATION_PEER_CASES: Readonly<Record<string, RuleCases>> = {
  "peer-id-or-ref": fpeer(
    [
      { why: "an id", spec: { nodeID: ID } },
      { why: "a reference", spec: { nodeRef: ref("a") } },
    ],
    [{ why: "both", spec: { nodeID: ID, nodeRef: ref("a") } }],
  ),
  "peer-ref-has-no-endpoints": fpeer(
    [{ why: "id and address", spec: peer({ endpoints: [{ name: "a", url: "https://a.example" }] }) }],
    [
      {
        why: "reference and address",
        spec: { nodeRef: ref("a"), endpoints: [{ name: "a", url: "https://a.example" }] },
      },
    ],
  ),
  "peer-node-id-immutable": fpeer(
    [
      { why: "unchanged", old: { nodeID: ID }, spec: peer({ weight: 5 }) },
      { why: "set for the first time", old: { admission: "Pending" }, spec: { nodeID: ID, admission: "Pending" } },
    ],
    [
      { why: "changed", old: { nodeID: ID }, spec: { nodeID: OTHER_ID } },
      { why: "removed", old: { nodeID: ID }, spec: { admission: "Pending" } },
    ],
  ),
  "peer-origin-immutable": fpeer(
    [
      {
        why: "unchanged",
        old: peer({ origin: "Discovered" }),
        spec: peer({ origin: "Discovered", admission: "Approved" }),
      },
      { why: "absent means Authored", old: peer({}), spec: peer({ origin: "Authored" }) },
    ],
    [
      { why: "promoted in place", old: peer({ origin: "Discovered" }), spec: peer({ origin: "Authored" }) },
      { why: "demoted", old: peer({}), spec: peer({ origin: "Discovered" }) },
    ],
  ),
  "discovered-sets-no-suspend": fpeer(
    [
      { why: "authored", spec: peer({ suspend: true }) },
      { why: "discovered without", spec: peer({ origin: "Discovered" }) },
    ],
    [{ why: "discovered", spec: peer({ origin: "Discovered", suspend: false }) }],
  ),
  "discovered-sets-no-node-selector": fpeer(
    [{ why: "authored", spec: peer({ nodeSelector: {} }) }],
    [{ why: "discovered", spec: peer({ origin: "Discovered", nodeSelector: {} }) }],
  ),
  "approved-needs-identity": fpeer(
    [
      {
        why: "pending, address only",
        spec: { admission: "Pending", endpoints: [{ name: "a", url: "https://a.example" }] },
      },
      { why: "discovered is pending", spec: { origin: "Discovered" } },
      { why: "approved by invitation", spec: { invitationRef: ref("a") } },
      { why: "approved by reference", spec: { nodeRef: ref("a"), admission: "Approved" } },
    ],
    [
      { why: "authored is approved", spec: { endpoints: [{ name: "a", url: "https://a.example" }] } },
      { why: "said so", spec: { admission: "Approved", origin: "Discovered" } },
    ],
  ),
  "invitation-is-the-identity": fpeer(
    [{ why: "alone", spec: { invitationRef: ref("a"), nodeName: "library" } }],
    [
      { why: "with an id", spec: peer({ invitationRef: ref("a") }) },
      { why: "with a reference", spec: { invitationRef: ref("a"), nodeRef: ref("b") } },
      { why: "discovered", spec: { invitationRef: ref("a"), origin: "Discovered" } },
    ],
  ),
  "node-name-or-selector": fpeer(
    [{ why: "a name", spec: peer({ nodeName: "library" }) }],
    [
      { why: "both", spec: peer({ nodeName: "library", nodeSelector: {} }) },
      { why: "invited", spec: peer({ ...INVITED, nodeName: "annex" }) },
    ],
  ),
  "invited-by-one-node": fpeer(
    [{ why: "as the operator writes it", spec: peer(INVITED) }],
    [
      { why: "with a selector", spec: peer({ ...INVITED, nodeSelector: {} }) },
      { why: "authored", spec: peer({ ...INVITED, origin: "Authored" }) },
      { why: "by reference", spec: { ...INVITED, nodeRef: ref("a") } },
    ],
  ),
  "other-archive-needs-url": fpeer(
    [{ why: "with it", spec: MEMENTO }],
    [{ why: "without", spec: { protocol: "cdx" } }],
  ),
  "url-needs-other-protocol": onlyForOthers({ url: MEMENTO.url }),
  "replay-url-needs-other-protocol": onlyForOthers({ replayURL: MEMENTO.url }),
  "pace-needs-other-protocol": onlyForOthers({ requestsPerMinute: 30 }),
  "other-archive-is-no-node": fpeer(
    [{ why: "for one node", spec: { ...MEMENTO, nodeName: "library", displayName: "Old archive", suspend: true } }],
    [
      { why: "an id", spec: peer(MEMENTO) },
      { why: "a reference", spec: { ...MEMENTO, nodeRef: ref("a") } },
      { why: "roles", spec: { ...MEMENTO, roles: ["store"] } },
      { why: "discovered", spec: { ...MEMENTO, origin: "Discovered" } },
    ],
  ),
  "other-archive-url-form": texts("FederationPeer", (url) => ({ ...MEMENTO, url }), BASES),
  "other-archive-replay-url-form": texts("FederationPeer", (replayURL) => ({ ...MEMENTO, replayURL }), BASES),
  "peer-endpoint-https": fpeer(
    [{ why: "https", spec: peer({ endpoints: [{ name: "a", url: "https://a.example" }] }) }],
    [{ why: "http", spec: peer({ endpoints: [{ name: "a", url: "http://a.example" }] }) }],
  ),
  "peer-endpoint-form": texts("FederationPeer", (url) => peer({ endpoints: [{ name: "a", url }] }), ADDRESSES),
  "peer-node-selector-expressions": selectors("FederationPeer", (nodeSelector) => peer({ nodeSelector })),
  "peer-pin-form": fpeer(
    [{ why: "a digest", spec: peer({ trust: { pins: [`sha256:${ID}`] } }) }],
    [
      { why: "no algorithm", spec: peer({ trust: { pins: [ID] } }) },
      { why: "too long", spec: peer({ trust: { pins: [`sha256:${ID}0`] } }) },
    ],
  ),
};
