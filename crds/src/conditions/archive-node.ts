/** Conditions of an ArchiveNode: see ../conditions.ts. */
import {
  accepted,
  type ConditionDefinition,
  consentPending,
  copiesSufficient,
  READY_PENDING,
  reconciling,
  stalled,
  suspended,
} from "./shared.ts";

const DOCUMENT_REFUSED =
  "A pod rejects the document, which happens only if it runs a different release. Set `spec.version` to the operator's release.";

export const ARCHIVE_NODE_CONDITIONS = {
  Accepted: {
    meaning: "The spec is valid.",
    reasons: {
      ...accepted,
      GatewayIncomplete:
        "The spec is valid, but routes for `spec.endpoint.gateway` are missing: the cluster lacks a Gateway API kind, or neither `spec.endpoint.publicURL` nor `spec.endpoint.advertised` has a host name. The message says which. Or the Gateway does not support timeouts in routes: raise its own timeout.",
      OpenSearchNotEnabled: "Set `spec.index.openSearch.enabled`: `true` migrates the full text, `false` leaves it.",
      PeerNotFound:
        "A custodian or holder of a collection names a FederationPeer that does not exist, has no node id yet, or does not select this archive. That peer cannot mirror the collection. Create it, or correct the name.",
      CrawlsOff:
        "The spec is valid, but the crawls in `spec.crawl` do not run, because `spec.capabilities` is set and does not include `crawl`. Add it there, or remove the crawls.",
      PromotionNotSupported:
        "The spec is valid, but a pod does not use the bucket or share yet, so `spec.failover.promotableReplica` has no effect. Wait until that pod is replaced.",
      VolumesKept:
        "The spec is valid, but existing volumes keep their class and access mode. No action is required; to change them, create a new ArchiveNode and copy the files.",
    },
  },
  Ready: {
    meaning:
      "Available, CertificateValid, TrustSynced, ConfigSynced and StorageReady are all True, Stalled is absent, every pod is ready and has the applied spec (unless `updateStrategy` is `OnDelete` or the archive is suspended), the load balancer, if requested, has an address, and BackupHealthy has none of the reasons that gate Ready.",
    reasons: {
      Pending: READY_PENDING,
      Ready: "The archive is running as specified. Nothing to do.",
      CrawlsFailed: "The archive is running, but a crawl captured nothing. See the CrawlsFailed condition.",
      Hibernated: "`spec.replicas` is 0: no pod runs, and the files are kept. Raise it to wake the node.",
      AddressPending:
        "`spec.endpoint.service.type` is LoadBalancer and the Service has no address yet. The archive is reachable inside the cluster. If the cluster has no load balancer controller, choose another type.",
      Starting: "Pods are starting or restarting. Wait; Reconciling reports if it takes too long.",
      Updating: "Pods still run the previous spec. Wait; Reconciling reports what the rollout waits for.",
      PodsMissing:
        "Reads are served, but by fewer pods than `spec.replicas`. The message names the missing pod and says whether uploads wait for it.",
      NotAvailable: "See the Available condition.",
      CertificateInvalid: "See the CertificateValid condition.",
      TrustNotSynced: "See the TrustSynced condition.",
      ConfigNotSynced: "See the ConfigSynced condition.",
      StorageNotReady: "See the StorageReady condition.",
      RestoreNeeded:
        "The pods serve, but the archive lacks files or restrictions of its backups. Restore or supersede the backup, as the message says.",
      BackupMisconfigured:
        "The pods serve, but cannot use the bucket of `spec.backup`. Correct the Secret or the permissions, as the message says.",
      Stalled: "The operator cannot make progress. See the Stalled condition.",
    },
  },
  Reconciling: {
    meaning: "Present and True only while reconciliation is in progress.",
    reasons: {
      ...reconciling,
      HeldBack:
        "The object is reconciled so often that the operator throttles it. Spec changes are still applied immediately. Look for another controller that changes the operator's objects; if there is none, report a bug.",
      FieldContested:
        "Another program, which the message names, keeps changing a field that the operator sets. A NetworkPolicy or Secret is reverted every ten seconds; any other object is left unchanged and retried every ten minutes. Stop that program, or set the same value in the spec.",
      WaitsForTurn:
        "The archive keeps its image and defaults while other archives of its wave get the new ones. Wait. Changes of its spec are applied meanwhile.",
      WaitsForWave:
        "The archive keeps its image and defaults until an earlier wave, which the message names, has served with the new ones for the waiting time. Wait.",
      RolloutPaused: "The archive keeps its image and defaults, because `upgrade.paused` is set in the chart.",
      RolloutStopped:
        "Only in `status.rollout.reason`, without this condition. The archive keeps its image and defaults, because the archive that the message names does not serve with the new ones. Repair that archive, or set the previous values in the chart.",
      DefaultSecretMissing:
        "The archive keeps its image and defaults, because its namespace lacks a Secret that a new default names. Later waves wait for it. Create the Secret, or set `spec.ignoreDefaults`.",
      TakesLong: "Not ready for a minute. The message says what the operator is waiting for and how to investigate.",
    },
  },
  Stalled: {
    meaning: "Present and True only when the operator cannot make progress without intervention.",
    reasons: {
      ...stalled,
      IdentityLost:
        "The identity Secret is gone or holds a key other than that of `status.nodeID`. Restore the saved key; it is never regenerated, because peers would not recognise the node.",
      SecretInvalid: "The Secret that the message names holds no usable key. Correct or delete it.",
      RotationRefused:
        "`spec.identity.rotation` requests a new identity key, but the Secret with the old one is immutable or may not be changed. The node keeps working with the old key. The message says what to do.",
      StorageShrinkRejected:
        "`spec.storage.size` is smaller than the volume. Volumes only grow: set the old size again.",
      StorageNotExpandable:
        "The StorageClass does not allow expansion. Set `allowVolumeExpansion: true` on it, or set the old size again.",
      ReleaseTooOld:
        "The image is of a release that is too old for this operator, so its pods could miss restrictions. They are stopped, and the files are kept. Remove `spec.version` and `spec.image`, or set a newer release.",
      NewSpecFails:
        "A pod with a changed spec fails a minute after its creation, or finds no machine for ten minutes. Revert the change, or correct what the message names.",
      ChildNotOwned:
        "An object with a child's name exists and has another owner. Delete or rename it, or rename the ArchiveNode.",
    },
  },
  Available: {
    meaning: "At least one pod is ready, and the primary is not degraded. Also True during hibernation.",
    reasons: {
      MinimumReplicasAvailable:
        "Reads and writes are served. Nothing to do, unless the message reports a problem with a crawl, an ingest source, Redis or similar.",
      PrimaryUnreachable:
        "Read replicas serve reads while the primary is unavailable. Uploads, crawls, backups and copies from peers wait for it. The message has the cause. If it does not return, run `kubectl archive promote`, unless the replicas are cache replicas.",
      MinimumReplicasUnavailable: "No pod is ready. Run `kubectl describe pod` for the pods named in the message.",
      Hibernated: "`spec.replicas` is 0. Raise it to wake the node.",
      PodsStarting: "Pods are starting or restarting. Wait; Reconciling reports if it takes too long.",
      PodsNotCreated:
        "No pod can be created; the message names the cause, such as a quota, a missing ServiceAccount, or a pod that is stuck terminating.",
      PodsDegraded:
        "The primary serves reads but refuses new files; the message says why. If the volume is full, raise `spec.storage.size`.",
      Pending: READY_PENDING,
    },
  },
  ReplicasSynced: {
    meaning:
      "At their last reports, all read replicas followed the primary, at most 100 files behind. Unless it is True, a replica may lack a takedown. Present only when `spec.replicas` is more than 1. Does not gate Ready.",
    reasons: {
      Synced: "Nothing to do.",
      Pending: READY_PENDING,
      CopyingFiles:
        "A read replica lacks files, so requests that are routed to it do not find them yet. Wait; metric `archivestream_replica_lag_files` says how many.",
      NotFollowing:
        "A read replica has stopped replicating. It still serves its files, unless it has received a restriction that it cannot apply. The message says why, and what to do.",
      PrimaryUnavailable:
        "The primary does not serve, so the replicas may lack its last changes, and serve withdrawn pages. See the Available condition.",
      ReplicaUnreachable:
        "A read replica does not respond, and may still serve withdrawn pages. Check the pod and the machine that the message names.",
    },
  },
  Promoted: {
    meaning:
      "The last promotion of a read replica is complete. Present only after one was requested or made, or while an automatic one is pending. Does not gate Ready.",
    reasons: {
      Requested: "A user promoted the pod. The message says what could have been lost.",
      Failover:
        "The primary did not serve, so the operator promoted a replica. The message says what could have been lost. Bring the former primary back. Only if its volume is lost, delete its claim and pod, which gives up the changes that only it has.",
      FailoverPending: "The primary does not serve. The message says when which pod replaces it.",
      NoSecondWitness:
        "The operator gets no response from the primary, but its pod is ready and its successor reports no failure. Check the operator's connection to the pod.",
      PrimaryStarting:
        "The failover is due, but the primary's first start after the failure still runs. Wait, or promote a replica.",
      RepeatedCrashes:
        "The primary crashes, and crashes caused two failovers within an hour. Remove the cause, or promote a replica.",
      FailingOver: "The successor is promoted as soon as the former primary can no longer accept writes. Wait.",
      Switchover:
        "The primary's pod was terminating, as in a drain or a rollout, and handed its role over. Nothing to do.",
      ScaleDown: "The role moved to a pod that the spec keeps. Nothing to do.",
      Starting: "The promoted pod is starting as the primary. Wait.",
      WaitingForPrimary:
        "The former primary has neither given up its role nor terminated. Wait; if this lasts, do what the message says.",
      WaitingForReplica:
        "The pod to be promoted is not ready or lacks files, or no replica is current enough for an automatic failover. Wait, or promote a replica.",
      Refused:
        "The annotation `archivestream.io/promote` names no pod of the archive that can be promoted. Correct or remove it.",
      NotSupported: "A pod does not use the bucket or share yet. Wait until it is replaced.",
    },
  },
  CertificateValid: {
    meaning: "The certificate of the federation port and the delegation of the service key are valid.",
    reasons: {
      Valid: "Nothing to do.",
      Pending: READY_PENDING,
      Expired: "The certificate has expired. The message says what to do.",
      ExpiringSoon: "Renewal is overdue; the message says why.",
      SecretNotFound: "Create the Secret that the message names.",
      SecretInvalid: "The Secret that the message names holds no usable key. Correct its contents.",
      CertManagerNotFound:
        "`spec.tls.certManager` is set and the cluster has no such kind. Install cert-manager, or use `spec.tls.secretRef`.",
      IdentityLost: "See the Stalled condition.",
    },
  },
  TrustSynced: {
    meaning: "Every pod that may serve enforces the current trust document.",
    reasons: {
      Synced: "Nothing to do.",
      Pending: READY_PENDING,
      Propagating: "Pods still enforce an older document; the message says which sequence. Takes up to two minutes.",
      DocumentRefused: DOCUMENT_REFUSED,
      PodsUnreachable:
        "A pod may still serve with an older document: its machine is down, or its admin port does not respond. Do what the message says.",
      SecretNotFound: "An allow list or CA bundle is missing. Create the Secret or ConfigMap that the message names.",
      SecretInvalid: "The allow list or CA bundle that the message names is invalid. Correct its contents.",
      TooManyEntries:
        "A trust document holds at most 4,000 peers, and more are configured; the message says how many were omitted. Shorten the allow lists.",
      NoAuthority:
        "`spec.trust.require` requires certificates, but no CA is configured. Add one to `spec.trust.caBundleRefs`.",
      Suspended: "Blocks and other changes of trust are not delivered while `spec.suspend` is true. Set it to false.",
      NoPods: "No pod runs, so nothing enforces an old document.",
    },
  },
  ConfigSynced: {
    meaning: "Every pod that may serve runs the current configuration, settings document and federation document.",
    reasons: {
      Synced: "Nothing to do.",
      Pending: READY_PENDING,
      Propagating: "Pods still use an older document or are being replaced. Wait.",
      SecretNotFound:
        "A Secret or ConfigMap that the spec names is missing. Create the one that the message names. Until then, the feature that needs it does not work.",
      ClaimNotFound:
        "A claim of a source, of files or of backups is missing, or that of a source is being deleted. Create the claim that the message names, or correct `claimName`. The pods run without it until then.",
      SecretInvalid:
        "A Secret or ConfigMap that the spec names lacks a key or is invalid. Correct what the message names.",
      EntriesInvalid:
        "A collection, crawl, source, notification or role is invalid, or names a collection that does not exist. The others are in effect. Correct what the message names.",
      SpecNotApplied:
        "The spec cannot be applied, so the pods run an earlier configuration, with the restrictions of `spec.collections` and `spec.login`. See the Stalled condition.",
      RestrictionsPending:
        "The spec cannot be applied, and some of its restrictions are not in effect, so content may be more accessible than it says. Do what the message says.",
      Suspended: "Changes, including restrictions, are not delivered while `spec.suspend` is true. Set it to false.",
      DocumentRefused: DOCUMENT_REFUSED,
      PodsUnreachable:
        "A pod may still serve with an older document: its machine is down, or its admin port does not respond. Do what the message says.",
      NoPods: "No pod runs, so nothing uses an old document.",
    },
  },
  StorageReady: {
    meaning:
      "Every volume, except those of cache replicas, is bound and has the requested size, and the archive has not lost its data.",
    reasons: {
      Bound: "Nothing to do.",
      LimitReached: "A volume is nearly full and may not grow further. Raise `spec.storage.autoGrow.limit`.",
      Pending: "A claim is not bound yet. Run `kubectl describe pvc` for the claims named in the message.",
      ClaimTerminating:
        "A claim was deleted while its pod runs. Its files are lost when that pod terminates or restarts. Save them first, as the message says.",
      VolumeLost:
        "The volume of a claim and its data are gone. Restore it, or delete the claim and the pod to start with an empty volume.",
      StartedEmpty:
        "The archive had files, and has started on an empty volume. Restore a backup, rebuild it from its mirrors, or accept the loss as the message says.",
      Resizing: "Volumes are growing. Wait.",
      StorageNotExpandable: "See the Stalled condition.",
      StorageShrinkRejected: "See the Stalled condition.",
    },
  },
  PeersReachable: {
    meaning: "Approved peers are reachable. Does not gate Ready: a remote outage is not this node's failure.",
    reasons: {
      AllReachable: "Nothing to do.",
      NoPeers: "No approved peer. Create a FederationPeer to join a federation.",
      SomeUnreachable: "See the Reachable condition of the peers named in the message.",
      NoneReachable: "No peer is reachable. Check this node's egress first, then the peers.",
      Pending: READY_PENDING,
    },
  },
  ObjectStoreHealthy: {
    meaning:
      "The node can use the bucket of `spec.storage.objectStore`, or `spec.storage.filesVolume`. Does not gate Ready.",
    reasons: {
      Storing: "Nothing to do.",
      Pending: READY_PENDING,
      Failed:
        "The bucket cannot be used. Fix the problem that the message names. Until then new files stay on the volume, and files that are only in the bucket cannot be read.",
      Slow: "The S3 service takes more than 3 seconds to respond. Check its load and the network. Uploads continue; reads of files that are only in the bucket are slow or fail with 503.",
      SnapshotFailed:
        "The primary cannot write the index snapshot from which new cache replicas start. Fix the problem that the message names. Running pods are not affected.",
    },
  },
  RedisHealthy: {
    meaning: "All pods can use the Redis of `spec.coordination.redis`. Present only with it. Does not gate Ready.",
    reasons: {
      Connected: "Nothing to do.",
      Pending: READY_PENDING,
      Unavailable:
        "A pod cannot use Redis. Fix the problem that the message names. Until then signed requests of peers are refused, no responses are cached, and rate limits apply to each pod.",
      DataLost:
        "Redis lost its data in the last 10 minutes. Signed requests of peers are refused for 30 seconds after that, so that none is accepted twice. Find out why it restarted or was flushed.",
    },
  },
  OpenSearchHealthy: {
    meaning:
      "The pods can search and write their index in OpenSearch. While they cannot, uploads are accepted and indexed later. Does not gate Ready.",
    reasons: {
      Healthy: "Nothing to do.",
      Pending: READY_PENDING,
      Unreachable: "Check `endpoints`, `caRef` and the network.",
      Unauthorized: "Check the Secret of `credentialsRef` and the role of its user.",
      Red: "A primary shard is unavailable. Repair the OpenSearch cluster.",
      ReadOnly: "Free disk space in the OpenSearch cluster, or remove the block from the index.",
      Overloaded: "OpenSearch rejects requests or responds too slowly. Reduce its load, or add nodes.",
      Conflict: "Another archive has an index of this name. Set another `indexName`, or delete that index.",
      Incomplete:
        "If the index is still being filled, wait. If it differs from what was sent to it, delete it in OpenSearch; the primary fills a new one.",
      Rejected: "OpenSearch rejects a request for another reason. See the message and the log of OpenSearch.",
    },
  },
  IndexMigrated: {
    meaning: "The full text is copied to OpenSearch and verified, and searches use it. Does not gate Ready.",
    reasons: {
      Pending: READY_PENDING,
      Copying: "Wait. The message has the progress.",
      Verifying:
        "Wait. If the verification fails, `OpenSearchHealthy` says why. After a promotion, the former primary must run until it has sent its ledger.",
      EmbeddedIndexKept:
        "A rollback loses nothing. To free the volumes, set `spec.index.openSearch.embeddedIndex` to `Delete`.",
      EmbeddedIndexRebuilding: "Wait for `EmbeddedIndexKept` before a rollback.",
      EmbeddedIndexDeleted: "Nothing to do.",
    },
  },
  BackupHealthy: {
    meaning:
      "The bucket can be used, the last backup succeeded, and the archive continues its earlier backups. Only Checking, BucketUnusable, NotContinued, SecretNotFound and SecretInvalid gate Ready.",
    reasons: {
      Succeeded: "Nothing to do.",
      Pending: READY_PENDING,
      NeverRan:
        "No backup has run yet, or none since the restore. Wait for `spec.backup.schedule`, or set `spec.backup.request`.",
      Checking:
        "A volume without a backup of its own is compared with the bucket, or a corrected Secret has not been tried yet. Wait.",
      BucketUnusable:
        "The service rejects the settings, for example a wrong access key, or has not responded since the start and this volume has no backup. Fix the cause that the message names; the bucket is checked again.",
      BucketUnavailable: "The service worked before and does not respond now. The bucket is checked again.",
      IdentityMissing:
        "Another identity made the backups with this name. Restore the archive with that key, or keep the new identity with `spec.backup.supersede`.",
      EarlierLoss:
        "As NotContinued, but a later backup with files comes from a version that does not detect losses, or `spec.restoreFrom.backup` selected an older backup without `ifPresent`.",
      NotContinued:
        "The archive lacks files or restrictions of an earlier backup, for example because its volume was lost. Add them with `spec.backup.restore`, or continue without them with `spec.backup.supersede`.",
      Failed: "The message says why. Fix the cause; the backup is retried within an hour, unless it was cancelled.",
      DrillFailed:
        "The last restore drill failed. Fix the cause in the message, then run `kubectl archive backup NAME drill`.",
      Incomplete:
        "The backup omits files that are damaged or unreadable, or its plain lists are missing. Fix the cause that the message names.",
      SecretNotFound: "Create the Secret that the message names.",
      SecretInvalid: "The Secret that the message names is incomplete or invalid. Correct its contents.",
    },
  },
  BackupRestored: {
    meaning: "The restore of `spec.backup.restore` is complete. Present only when that is set. Does not gate Ready.",
    reasons: {
      Succeeded: "Nothing to do. The field may stay or be removed.",
      Pending:
        "The primary has not started it. Wait; if this persists, check that the pod runs the operator's release.",
      Running: "Files are being added. The message says how many.",
      Incomplete: "Some files could not be added. Fix the problem that the message names, then change `request`.",
      Failed: "Fix the problem that the message names. The restore is retried, and continues where it stopped.",
    },
  },
  FilesDamaged: {
    meaning:
      "Present and True only while files of the primary are missing or damaged, until they are repaired from the bucket, a peer or another pod. Does not gate Ready: everything else is served.",
    reasons: {
      NotRepaired:
        "Upload the files again, or restore them from a backup; the message has the command that lists them. The archive tries to repair them at least every hour.",
      Pending: READY_PENDING,
    },
  },
  SourcesAvailable: {
    meaning:
      "The files of all sources with `inPlace` can be read. Present only with such a source. Does not gate Ready: everything else is served.",
    reasons: {
      Available: "Nothing to do.",
      Pending: READY_PENDING,
      Unreachable:
        "A location cannot be read, so requests for its files fail with 503. No file counts as lost. Fix the volume, the server or the credentials; the source is checked again.",
      FilesChanged:
        "Indexed files have other content now, and their former captures are not served. Put the originals back, or withdraw them. The archive's page `/sources` names them.",
      FilesMissing:
        "Indexed files are no longer at their source. Put them back, or withdraw them. The archive's page `/sources` names them.",
    },
  },
  SourcesLoaded: {
    meaning:
      "The captures of all files that were found at sources with `inPlace` are indexed, and those of sources with `copy` are copied. Present only with such a source. Does not gate Ready.",
    reasons: {
      Loaded: "Nothing to do. The full text may still be being indexed.",
      Pending: READY_PENDING,
      Loading: "Wait. The message has the progress; the files that are done are served already.",
      Copying: "Wait, and keep the source. The message has the progress.",
      CopyFailed: "Fix the problem that the message names, such as a full volume. The copy continues where it stopped.",
    },
  },
  CopiesSufficient: {
    meaning:
      "Present while a number of copies is set for a collection that the archive owns: every file has `minCopies` verified copies. Does not gate Ready.",
    reasons: copiesSufficient,
  },
  CopyingStopped: {
    meaning: "Present and True only while restrictions of a collection stop the policy of a peer. Does not gate Ready.",
    reasons: {
      Restricted:
        "A policy copies only files, so it cannot enforce restrictions. Add the peer to `custodians` of the collection, and ask it to convert its policy to a mirror with `takeOver`.",
      Pending: READY_PENDING,
    },
  },
  ConsentPending: {
    meaning:
      "Present and True only while a mirror of the archive has a change that awaits consent. Does not gate Ready.",
    reasons: consentPending,
  },
  IdentityNotExported: {
    meaning:
      "Present and True only while the archive has backups or mirrored collections, and its current identity key has not been exported. Does not gate Ready.",
    reasons: {
      ExportDue: "Run `kubectl archive identity export NAME FILE`, and keep the file outside the cluster.",
      Pending: READY_PENDING,
    },
  },
  CrawlsFailed: {
    meaning:
      "Present and True only while the last run of a configured or scheduled crawl, other than a Crawl object, captured nothing. Does not gate Ready, because the cause may be at the site.",
    reasons: {
      NothingCaptured:
        "Read the report of the crawl on the archive's page `/crawls`, and correct its seeds or settings.",
      Pending: READY_PENDING,
    },
  },
  ProblemFree: {
    meaning:
      "No pod reports a problem with the severity `error`. The message has the code of each problem, and usually its subject and cause. It can name private collections, but no withdrawn URL. Absent during hibernation. Does not gate Ready.",
    reasons: {
      NoProblems: "Nothing to do.",
      OnlyWarnings: "Nothing has failed. The message names what needs attention.",
      ProblemsFound: "The archive's page `/state` has the subject, the cause and the remedy of the primary's problems.",
      NotReported: "A pod is starting or does not respond, so problems may be missing. See the Available condition.",
      Pending: READY_PENDING,
    },
  },
  Restored: {
    meaning:
      "Everything that the peer in `spec.restoreFrom.peerRef` offered has been copied. Present only when that is set. Does not gate Ready.",
    reasons: {
      Restored: "Nothing to do. From now on, only SyncPolicies copy from the peer.",
      Pending: READY_PENDING,
      Restoring: "Files are being copied. The message has the command that shows how many are missing.",
      Incomplete: "Some files could not be copied; the message says why. The archive retries automatically.",
      NothingOffered: "The peer offers none of this archive's collections. Add its collections to `spec.collections`.",
      PeerNotFound: "Create the FederationPeer that the message names.",
      PeerNotUsable: "The archive does not peer with it. `kubectl describe fpeer` with its name says why.",
    },
  },
  DiscoveryLimited: {
    meaning:
      "Present and True only while other archives report more peers than the limit allows. Does not gate Ready, because untrusted peers could cause it.",
    reasons: {
      DiscoveryBudgetExceeded: "Gossip reports more peers than `spec.discovery.maxPeers`. Raise it, or deny some.",
    },
  },
  Suspended: { meaning: "Present and True only while `spec.suspend` is true.", reasons: suspended },
} as const satisfies Readonly<Record<string, ConditionDefinition>>;
