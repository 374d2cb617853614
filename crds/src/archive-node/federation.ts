/** Spec of an ArchiveNode, part 3: identity, trust, and which peers it contacts. */
import { durationRangeRule } from "../schema/durations.ts";
import {
  address,
  dataKey,
  duration,
  labelSelector,
  network,
  nodeID,
  objectName,
  quantity,
  reference,
} from "../schema/formats.ts";
import { peerAddressRules, selectorRule } from "../schema/meaning.ts";
import { cel, enumOf, integer, mapList, object, set, string } from "../schema/structure.ts";

export const identity = object(
  {
    description: "The key that identifies the node.",
    absent: "The operator generates and stores one.",
  },
  {
    optional: {
      secretRef: reference({
        description: "Secret with `identity.key` (Ed25519, PKCS#8 PEM). Whether it is set is fixed at creation.",
        absent: "The operator generates the key in Secret `<name>-identity`.",
      }),
      rotation: string(
        {
          description:
            "Any text. A change rotates the identity key. The old key signs the new one, so peers that trust the old node id also trust the new one. Has no effect on a key from `secretRef`.",
          absent: "The key is not rotated.",
        },
        { maxLength: 64 },
      ),
    },
  },
);

export const tls = object(
  {
    description: "Certificate of the federation port. The identity does not depend on it.",
    absent: "Self-signed, ECDSA P-256, renewed by the operator.",
    cel: [
      cel({
        id: "tls-one-source",
        rule: "!(has(self.secretRef) && has(self.certManager))",
        message: "tls must have only one source: remove tls.secretRef or tls.certManager",
      }),
    ],
  },
  {
    optional: {
      secretRef: reference({
        description: "Secret of type kubernetes.io/tls. Pods pick up changes to it without a restart.",
      }),
      certManager: object(
        {
          description:
            "A certificate from cert-manager, in Secret `<name>-certificate`: for the host of `endpoint.advertised`, or for the Service's names without one.",
        },
        {
          required: {
            issuerRef: object(
              { description: "The issuer.", atomic: true },
              {
                required: { name: objectName({ description: "Name of the issuer." }) },
                optional: {
                  kind: string(
                    {
                      description: "Its kind: `Issuer`, `ClusterIssuer`, or the kind of an external issuer in `group`.",
                      absent: "`Issuer`.",
                    },
                    { maxLength: 63, pattern: "^[A-Z][A-Za-z0-9]*$" },
                  ),
                  group: string({ description: "Its API group.", absent: "`cert-manager.io`." }, { maxLength: 253 }),
                },
              },
            ),
          },
        },
      ),
    },
  },
);

const caBundle = object(
  { description: "One CA bundle." },
  {
    required: { name: objectName({ description: "Secret or ConfigMap, in this namespace." }) },
    optional: {
      kind: enumOf({ description: "Kind of the object.", absent: "`Secret`." }, ["Secret", "ConfigMap"]),
      key: dataKey({
        description:
          "Key inside it, with PEM certificates or a SPIFFE bundle, as cert-manager, trust-manager and SPIRE write them. SPIRE's own default is `bundle.crt`.",
        absent: "`ca.crt`.",
      }),
    },
  },
);

export const trust = object(
  {
    description: "Which peers are trusted.",
    absent: "`Private` with `KeyOrCA`.",
  },
  {
    optional: {
      mode: enumOf(
        {
          description:
            "`Private`: only trusted peers, members of its groups, and archives in its campaigns. `Public`: also unknown nodes that prove their key, with the lowest quotas.",
          absent: "`Private`.",
        },
        ["Public", "Private"],
      ),
      require: enumOf({ description: "What a peer must present to be trusted.", absent: "`KeyOrCA`." }, [
        "Key",
        "CA",
        "KeyOrCA",
        "KeyAndCA",
      ]),
      allowListRefs: mapList(
        {
          description:
            "Whitelists: Secrets whose key `node-ids` has one trusted node id per line; `#` starts a comment.",
        },
        "name",
        object(
          { description: "One Secret." },
          { required: { name: objectName({ description: "Secret, in this namespace." }) } },
        ),
        { maxItems: 8 },
      ),
      caBundleRefs: mapList({ description: "CAs whose certificates are accepted." }, "name", caBundle, { maxItems: 8 }),
      userEntries: enumOf(
        {
          description:
            "Whether administrators of the archive may add their own peers and policies, in the browser or by command. With `Forbidden`, existing ones have no effect. They can always block and name a peer.",
          absent: "`Allowed`.",
        },
        ["Allowed", "Forbidden"],
      ),
      revocation: object(
        { description: "How quickly a removed peer loses access." },
        {
          optional: {
            push: enumOf(
              {
                description:
                  "`Auto` also pushes the trust document to each pod; `Disabled` waits until the kubelet updates the mounted Secret.",
                absent: "`Auto`.",
              },
              ["Auto", "Disabled"],
            ),
          },
        },
      ),
      grace: duration({
        description:
          "How long a pin that was replaced in a FederationPeer stays valid alongside the new one, so that the peer can change its key in that time; `0s` ends it at once.",
        absent: "`24h`.",
      }),
    },
  },
);

export const discovery = object(
  {
    description: "How peers that are discovered by gossip are handled.",
    absent: "`Disabled`.",
    cel: [
      cel({
        id: "discovery-auto-admit-needs-selector",
        rule: "!has(self.mode) || self.mode != 'AutoAdmit' || has(self.admitSelector)",
        message: "discovery.mode AutoAdmit needs a limit: set discovery.admitSelector, or use mode Propose",
        fieldPath: ".admitSelector",
        reason: "FieldValueRequired",
      }),
    ],
  },
  {
    optional: {
      mode: enumOf(
        {
          description:
            "`Observe` counts discovered peers (metric `archivestream_discovered_peers` of the node), `Propose` creates FederationPeers and approves those of `trust.allowListRefs`, `AutoAdmit` also approves those that `admitSelector` matches and that present a certificate from a CA in `trust.caBundleRefs`.",
          absent: "`Disabled`.",
        },
        ["Disabled", "Observe", "Propose", "AutoAdmit"],
      ),
      seeds: set(
        { description: "Addresses to contact first. They may be private.", absent: "The approved peers." },
        address({ description: "https URL.", cel: peerAddressRules("discovery-seed", "discovery.seeds[]") }),
        { maxItems: 16 },
      ),
      allowNetworks: set(
        {
          description:
            "Private networks in which the addresses that peers advertise may lie, as with `--allow-net`. It does not apply to crawls or sources.",
          absent: "Only public addresses, seeds and configured endpoints.",
        },
        network,
        { maxItems: 64 },
      ),
      maxPeers: integer(
        { description: "Maximum number of discovered peers.", absent: "200." },
        { minimum: 1, maximum: 2000 },
      ),
      ttl: duration({
        description:
          "A discovered peer that no node reports any more is removed after this time, unless a user approved or blocked it; at least `1h`.",
        absent: "`72h`.",
        cel: [durationRangeRule("discovery-ttl-minimum", "discovery.ttl", { min: "1h" })],
      }),
      admitSelector: labelSelector({
        description:
          "Labels of the discovered FederationPeers that `AutoAdmit` may approve; `{}` matches all. The approval lasts while they present such a certificate and this rule matches them. A user's decision in `admission` always takes precedence.",
        absent: "None.",
        cel: [selectorRule("admit-selector-expressions", "discovery.admitSelector")],
      }),
      deny: set({ description: "Node ids that are never admitted." }, nodeID({ description: "Node id." }), {
        maxItems: 256,
      }),
    },
  },
);

export const relay = object(
  {
    description:
      "Relays encrypted connections between trusted peers or group members that cannot reach each other. A change applies immediately.",
    absent: "Administrators of the archive decide, in the browser or by command. It is off until then.",
  },
  {
    required: { mode: enumOf({ description: "Whether the archive relays." }, ["Enabled", "Disabled"]) },
    optional: {
      bandwidth: quantity({
        description: "Bytes per second for all relayed connections together; at least `64Ki`.",
        absent: "`10Mi`.",
        cel: [
          cel({
            id: "relay-bandwidth-minimum",
            rule: "type(self) == int ? self >= 65536 : !isQuantity(self) || !quantity(self).isLessThan(quantity('64Ki'))",
            message: "relay.bandwidth must be at least 64Ki",
          }),
        ],
      }),
    },
  },
);

export const search = object(
  { description: "Limits and defaults of federated search." },
  {
    optional: {
      maxPeers: integer(
        {
          description:
            "Maximum number of peers per query, among those that may have results. The holders of mirrors that the query names do not count.",
          absent: "16, plus further trusted peers that respond, up to 256.",
        },
        { minimum: 1, maximum: 256 },
      ),
      maxConcurrent: integer(
        { description: "Concurrent queries per pod.", absent: "64." },
        { minimum: 1, maximum: 4096 },
      ),
      timeout: duration({
        description: "Time after which partial results are returned, `50ms` to `10s`.",
        absent: "`2s`.",
      }),
      cacheTtl: duration({
        description: "How long complete results are cached; more than `24h` counts as `24h`.",
        absent: "Results are not cached.",
      }),
    },
  },
);
