/**
 * Names that objects carry: labels, annotations, finalizer, field managers. They are stored in clusters, so a name here
 * is never changed; new ones may be added.
 */
export const GROUP = "archivestream.io";
export const VERSION = "v1alpha1";
export const API_VERSION = `${GROUP}/${VERSION}`;
/** Category of all kinds: `kubectl get archivestream`. */
export const CATEGORY = "archivestream";

/**
 * Labels on children. Labels of an ArchiveNode itself are never copied to its children: GitOps tools would treat the
 * children as their own and prune them.
 */
export const LABELS = {
  /** Name of the ArchiveNode; on every child, and the selector of its pods together with `appName`. */
  node: `${GROUP}/node`,
  /** On FederationPeers that the operator creates: `discovered` (guaranteed), `invited` or `group`. Selectors may use it. */
  origin: `${GROUP}/origin`,
  /** Followed by the name of a group, on the FederationPeers of its members: `true`. */
  groupPrefix: `group.${GROUP}/`,
  /** On discovered peers that an allow list or `AutoAdmit` approved: `rule`. */
  admittedBy: `${GROUP}/admitted-by`,
  /** Beside `admittedBy`, unless `AutoAdmit` approved the peer: `allow-list`. */
  admittedFor: `${GROUP}/admitted-for`,
  /** On an ArchiveNode, by users: its wave, one of the chart's `upgrade.waves`. */
  wave: `${GROUP}/wave`,
  appName: "app.kubernetes.io/name",
  appInstance: "app.kubernetes.io/instance",
  appVersion: "app.kubernetes.io/version",
  appComponent: "app.kubernetes.io/component",
  appPartOf: "app.kubernetes.io/part-of",
  appManagedBy: "app.kubernetes.io/managed-by",
} as const;

/** The wave of archives whose label names none. */
export const LAST_WAVE = "others";

/** Constant values of {@link LABELS}. */
export const LABEL_VALUES = {
  appName: "archive-node",
  appPartOf: "archivestream",
  appManagedBy: "archive-operator",
  originDiscovered: "discovered",
  originInvited: "invited",
  originGroup: "group",
  admittedByRule: "rule",
  admittedForList: "allow-list",
} as const;

export const ANNOTATIONS = {
  /** On children: digest of the document applied last, so that an equal one is not sent again. */
  appliedHash: `${GROUP}/applied-hash`,
  /** On claims and their templates: `spec.storage.claimMetadata` as JSON, so that removed keys can be removed. */
  claimMetadata: `${GROUP}/claim-metadata`,
  /**
   * On an ArchiveNode while its StatefulSet is replaced (volume growth): digest of the intended StatefulSet spec, set
   * before the orphaning delete, so that a crash in between is resumed.
   */
  statefulSetReplacement: `${GROUP}/stateful-set-replacement`,
  /**
   * On a StatefulSet: digest of its spec as the operator rendered it, to detect before an apply whether pods would be
   * replaced.
   */
  podsHash: `${GROUP}/pods-hash`,
  /** On a StatefulSet: digest of the operator's images and defaults from which it was rendered. */
  valuesHash: `${GROUP}/values-hash`,
  /** On a StatefulSet: an image whose pods were too old for the operator. No pod is started with it. */
  refusedImage: `${GROUP}/refused-image`,
  /** On a StatefulSet whose pod exceeds a quota: when the operator last made Kubernetes try again. */
  retriedAt: `${GROUP}/retried-at`,
  /** On an ArchiveNode and its claims after a promotion, by the operator: which pod is the primary, as JSON. */
  primary: `${GROUP}/primary`,
  /** On an ArchiveNode, by users: `POD@TERM` makes this pod the primary if `status.primary.term` is still TERM. */
  promote: `${GROUP}/promote`,
  /** On a SyncPolicy, by users: each new value starts a run at once. `status.requestedRun` has the result. */
  syncRequest: `${GROUP}/sync-request`,
  /** On an ArchiveNode, by the plugin: when it set `spec.suspend` for a rebuild of the indexes. */
  rebuild: `${GROUP}/rebuild`,
  /** On an ArchiveNode, by the operator: ids of the accepted invitations and lost peers that it has dealt with. */
  takenOver: `${GROUP}/invitations-taken-over`,
  /** On an ArchiveNode with invited or approved peers, by the operator: changes when the namespace is created again. */
  namespaceId: `${GROUP}/namespace-id`,
  /** On an identity Secret, by users: the node id whose key has been saved outside the cluster. */
  exportedIdentity: `${GROUP}/exported-identity`,
  /** On the pod template: digest of settings that the process reads only at startup. */
  configHash: `${GROUP}/config-hash`,
  /** On an HTTPRoute without timeouts: digest of the Gateways, one of which refused the route with them. */
  timeoutsRefused: `${GROUP}/timeouts-refused`,
} as const;

/** Suffix of the annotation `promote`: a planned handover goes on although the former primary's pod has not come back. */
export const ACCEPT_LOSS = ":accept-loss";

/** Present only while `spec.deletion.announce` is set. */
export const FINALIZERS = { announceDeparture: `${GROUP}/announce-departure` } as const;

/** Server-side-apply managers, one per writer, so that each owns exactly the fields it sends. */
export const FIELD_MANAGERS = {
  node: "archivestream-node",
  peer: "archivestream-peer",
  policy: "archivestream-policy",
  discovery: "archivestream-discovery",
  group: "archivestream-group",
  /** Approves discovered peers by rule, in a field that discovery itself never sends. */
  admission: "archivestream-admission",
  status: "archivestream-status",
} as const;

/** Types of Secrets with a fixed format. */
export const SECRET_TYPES = {
  /** Optional for allow lists, which may have any type. */
  allowList: `${GROUP}/allow-list`,
  /** Created by the operator: keys `allowlist.json` and `ca.pem`. */
  trust: `${GROUP}/trust`,
  /** Created by the operator: key `settings.json`. */
  settings: `${GROUP}/settings`,
} as const;
