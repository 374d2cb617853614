# A rule file of Prometheus. Every replica of the operator shows counts of objects, so alerts take the maximum.
# Each alert has a scenario in test/alerts that causes its fault, and a section in docs/reference/alerts.md.
groups:
  - name: archive-operator
    rules:
      - alert: ArchiveOperatorDown
        expr: absent(leader_election_master_status{name=~"archive-operator.*"} == 1)
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: The archive operator has no leader
          description: >-
            Archives keep serving, but nothing is repaired and no key is renewed. Check the operator's pods and its Lease.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archiveoperatordown
      - alert: ArchiveDown
        expr: max by (node) (archivestream_node_info{state="Down"}) > 0
        for: 5m
        labels: { severity: critical, namespace: '{{ reReplaceAll "/.*" "" $labels.node }}' }
        annotations:
          summary: ArchiveNode {{ $labels.node }} is down
          description: >-
            No pod serves readers. kubectl archive why NAME, or the condition Available, names the pod and the cause.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archivedown
      - alert: ArchiveHttpErrors
        expr: >-
          sum by (namespace, pod) (rate(archivestream_http_failures_total{code!="quota-reached"}[5m]))
          > 0.05 * sum by (namespace, pod) (rate(archivestream_http_request_duration_seconds_count{listener!~"metrics|admin"}[5m]))
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.pod }} fails to serve more than 5 % of its requests"
          description: >-
            The metric archivestream_http_failures_total has the error codes, and the pod's log has the causes under "request failed".
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archivehttperrors
      - alert: ArchiveOperatorsOfOneClass
        expr: max(archivestream_rival_operators) > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: Two installations of the operator serve the same class
          description: >-
            The one that became leader first continues; the other is on standby and not ready. Uninstall one of them, or give one another className.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archiveoperatorsofoneclass
      - alert: ArchiveRolloutStopped
        expr: >-
          sum(max by (wave, state, reason) (
          archivestream_rollout_archives{state="Failed"} or archivestream_rollout_archives{state="Waiting",reason="DefaultSecretMissing"})) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} archives stop the rollout of new images or defaults"
          description: >-
            The other archives keep their old values. kubectl archive status -A names the archives that failed or lack a Secret.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archiverolloutstopped
      - alert: ArchiveNodesStalled
        expr: max by (node) (archivestream_node_trouble{type="Stalled"}) > 0
        for: 10m
        labels: { severity: warning, namespace: '{{ reReplaceAll "/.*" "" $labels.node }}' }
        annotations:
          summary: ArchiveNode {{ $labels.node }} needs manual intervention
          description: >-
            kubectl describe archivenode shows the condition Stalled, whose message says what to do.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archivenodesstalled
      - alert: ArchiveNodesUnavailable
        expr: max by (node) (archivestream_node_trouble{type="Available"}) > 0
        for: 10m
        labels: { severity: warning, namespace: '{{ reReplaceAll "/.*" "" $labels.node }}' }
        annotations:
          summary: ArchiveNode {{ $labels.node }} accepts no files
          description: >-
            No pod is ready, or the primary is away or refuses writes. kubectl describe archivenode shows the condition Available, which names the cause.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archivenodesunavailable
      - alert: ArchiveNodesNotReady
        expr: max by (node) (archivestream_node_trouble{type="Ready"}) > 0
        for: 30m
        labels: { severity: warning, namespace: '{{ reReplaceAll "/.*" "" $labels.node }}' }
        annotations:
          summary: ArchiveNode {{ $labels.node }} has not been ready for half an hour
          description: >-
            kubectl describe archivenode shows the condition Ready, which names the cause.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archivenodesnotready
      - alert: ArchiveCertificatesInvalid
        expr: max by (node) (archivestream_node_trouble{type="CertificateValid"}) > 0
        for: 15m
        labels: { severity: critical, namespace: '{{ reReplaceAll "/.*" "" $labels.node }}' }
        annotations:
          summary: ArchiveNode {{ $labels.node }} has no valid certificate
          description: >-
            Peers may refuse it. The condition CertificateValid says why.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archivecertificatesinvalid
      - alert: ArchiveBackupFailed
        expr: max by (node) (archivestream_node_trouble{type="BackupHealthy"}) > 0
        for: 3h
        labels: { severity: warning, namespace: '{{ reReplaceAll "/.*" "" $labels.node }}' }
        annotations:
          summary: ArchiveNode {{ $labels.node }} has no successful recent backup
          description: >-
            The condition BackupHealthy says why and what to do; status.backup.lastSuccessTime says how old the last good backup is.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archivebackupfailed
      - alert: ArchiveObjectStoreFailed
        expr: max by (node) (archivestream_node_trouble{type="ObjectStoreHealthy"}) > 0
        for: 15m
        labels: { severity: critical, namespace: '{{ reReplaceAll "/.*" "" $labels.node }}' }
        annotations:
          summary: ArchiveNode {{ $labels.node }} cannot use the bucket that holds its files
          description: >-
            The bucket rejects requests or is slow, or the index snapshot for new readers fails. Files that are only in the bucket may be unreadable,
            and new ones may fill the volume. The condition ObjectStoreHealthy says which it is.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archiveobjectstorefailed
      - alert: ArchiveRedisUnhealthy
        expr: max by (node) (archivestream_node_trouble{type="RedisHealthy"}) > 0
        for: 5m
        labels: { severity: warning, namespace: '{{ reReplaceAll "/.*" "" $labels.node }}' }
        annotations:
          summary: ArchiveNode {{ $labels.node }} cannot use its Redis, or Redis lost its data
          description: >-
            Signed requests of peers are refused while Redis is unavailable, and for 30 seconds after a loss. The condition RedisHealthy says which
            happened, and what to do.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archiveredisunhealthy
      - alert: ArchiveOpenSearchFailed
        expr: max by (node) (archivestream_node_trouble{type="OpenSearchHealthy"}) > 0
        for: 10m
        labels: { severity: warning, namespace: '{{ reReplaceAll "/.*" "" $labels.node }}' }
        annotations:
          summary: ArchiveNode {{ $labels.node }} cannot search or write its index in OpenSearch
          description: >-
            OpenSearch may be red, read-only, overloaded or unreachable: the condition OpenSearchHealthy says which. Uploads are accepted and indexed later.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archiveopensearchfailed
      - alert: ArchiveReplicasNotFollowing
        expr: max by (node) (archivestream_node_trouble{type="ReplicasSynced"}) > 0
        for: 15m
        labels: { severity: critical, namespace: '{{ reReplaceAll "/.*" "" $labels.node }}' }
        annotations:
          summary: Read replicas of ArchiveNode {{ $labels.node }} take no new files
          description: >-
            Its primary may have lost its volume, and then lacks files that the replicas have. The condition ReplicasSynced says why, and
            what to do.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archivereplicasnotfollowing
      - alert: ArchiveVolumeNearlyFull
        expr: >-
          archivestream_volume_bytes{state="free"}
          < ignoring(state) 0.1 * (archivestream_volume_bytes{state="free"} + ignoring(state) archivestream_volume_bytes{state="used"})
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: Less than a tenth of the volume of {{ $labels.pod }} is free
          description: >-
            Copies stop first, and uploads when only the reserve is left. Raise spec.storage.size of its ArchiveNode, or give it another node.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archivevolumenearlyfull
      - alert: ArchiveQuotaNearlyFull
        expr: max by (namespace, pod, collection) (archivestream_node_collection_quota_used_ratio) > 0.9
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: Collection {{ $labels.collection }} of {{ $labels.pod }} has used more than 90 % of its quota
          description: >-
            Uploads, crawls and copies stop at the quota. Raise it, or withdraw files. (others) stands for the collections that are not public.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archivequotanearlyfull
      # The pods of a hibernated archive get the document before they serve again.
      - alert: ArchiveTrustLagging
        expr: >-
          max by (node) (archivestream_trust_sequence) - max by (node) (archivestream_trust_observed_sequence) > 0
          unless on (node) archivestream_node_info{state="Hibernated"}
        for: 10m
        labels: { severity: critical, namespace: '{{ reReplaceAll "/.*" "" $labels.node }}' }
        annotations:
          summary: Pods of {{ $labels.node }} do not have the current trust document
          description: >-
            A revoked peer may still have access. Check the archive's pods, and whether the operator reaches their admin port.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archivetrustlagging
      - alert: ArchivePeerUnhealthy
        expr: max by (object) (archivestream_object_trouble{kind="FederationPeer"}) > 0
        for: 1h
        labels: { severity: warning, namespace: '{{ reReplaceAll "/.*" "" $labels.object }}' }
        annotations:
          summary: FederationPeer {{ $labels.object }} has been unusable for an hour
          description: >-
            It is unreachable, not trusted or banned, or its block is not in effect. kubectl archive why federationpeer/NAME says which.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archivepeerunhealthy
      - alert: ArchiveSyncPolicyNotReady
        expr: max by (object) (archivestream_object_trouble{kind="SyncPolicy",type="Ready"}) > 0
        for: 1h
        labels: { severity: warning, namespace: '{{ reReplaceAll "/.*" "" $labels.object }}' }
        annotations:
          summary: SyncPolicy {{ $labels.object }} has not been ready for an hour
          description: >-
            Files may not be copied. kubectl archive why syncpolicy/NAME, or the condition Ready, names the cause.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archivesyncpolicynotready
      # The archive compares its last success with the interval or schedule of the policy.
      - alert: ArchiveSyncPolicyStale
        expr: max by (object) (archivestream_object_trouble{kind="SyncPolicy",type="PeersFailing",reason="Stale"}) > 0
        for: 15m
        labels: { severity: warning, namespace: '{{ reReplaceAll "/.*" "" $labels.object }}' }
        annotations:
          summary: SyncPolicy {{ $labels.object }} has missed two runs at some peer
          description: >-
            New files of that peer are not copied. The condition PeersFailing names the peer, its last success and the cause.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archivesyncpolicystale
      - alert: ArchiveCollectionNotReady
        expr: max by (object) (archivestream_object_trouble{kind="ArchiveCollection"}) > 0
        for: 15m
        labels: { severity: warning, namespace: '{{ reReplaceAll "/.*" "" $labels.object }}' }
        annotations:
          summary: ArchiveCollection {{ $labels.object }} is not fully in effect
          description: >-
            Its latest restrictions may not apply. kubectl describe archivecollection NAME has the cause in the conditions Accepted and Ready.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archivecollectionnotready
      - alert: ArchiveCrawlUnhealthy
        expr: max by (object) (archivestream_object_trouble{kind="Crawl"}) > 0
        for: 30m
        labels: { severity: warning, namespace: '{{ reReplaceAll "/.*" "" $labels.object }}' }
        annotations:
          summary: Crawl {{ $labels.object }} cannot run, or its last run captured nothing
          description: >-
            kubectl describe crawl NAME has the cause in the condition Ready or Failed. Correct the Crawl, or delete it.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archivecrawlunhealthy
      - alert: ArchiveGroupUnhealthy
        expr: max by (object, type) (archivestream_object_trouble{kind="FederationGroup",type=~"Ready|MembersReady|CopiesSufficient"}) > 0
        for: 1h
        labels: { severity: warning, namespace: '{{ reReplaceAll "/.*" "" $labels.object }}' }
        annotations:
          summary: FederationGroup {{ $labels.object }} has lacked the condition {{ $labels.type }} for an hour
          description: >-
            Its archive is not a member, another member is away, or a collection lacks verified copies. kubectl archive why fgroup/NAME
            says which, and what to do.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archivegroupunhealthy
      - alert: ArchivePeersWaitForApproval
        expr: max(sum without (ready) (archivestream_peers{origin="Discovered",admission="Pending"})) > 0
        for: 1h
        labels: { severity: info }
        annotations:
          summary: "{{ $value }} discovered peers are waiting for approval"
          description: >-
            kubectl get federationpeers -A shows them. Verify the node id with the peer's administrators, then set spec.admission to
            Approved, or to Blocked.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archivepeerswaitforapproval
      - alert: ArchivePeerIsNotWhoItShouldBe
        expr: sum by (namespace, pod) (increase(archivestream_handshakes_total{direction="out",result=~"identity_mismatch|pin_mismatch"}[1h])) > 0
        labels: { severity: warning }
        annotations:
          summary: A peer of {{ $labels.pod }} has an unexpected identity
          description: >-
            The connection was rejected. kubectl get federationpeers -A shows which peer is not reachable; its condition Reachable names the node
            id that was found. Correct the node id, the pins or the address.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archivepeerisnotwhoitshouldbe
      - alert: ArchiveFilesNotCopied
        expr: >-
          sum by (namespace, pod, reason) (archivestream_sync_missing_files{reason=~"refused|too-large|disk-reserve|access-wider"}) > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} files are not copied to {{ $labels.pod }}: {{ $labels.reason }}"
          description: >-
            This does not resolve by itself. kubectl describe the SyncPolicies of the namespace: their status names
            collection, peer and what to do.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archivefilesnotcopied
      - alert: ArchiveFilesDamaged
        expr: max by (namespace, pod) (archivestream_damaged_files) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} stored files of {{ $labels.pod }} are missing or damaged, and could not be repaired from a peer"
          description: >-
            Upload them again, or restore them from a backup. The condition FilesDamaged of the ArchiveNode has the command that names them.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archivefilesdamaged
      - alert: ArchiveCopiesTooFew
        expr: max by (namespace, pod) (archivestream_sync_late_copies) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} files that {{ $labels.pod }} knows of have had fewer copies than minCopies for hours"
          description: >-
            Nodes that should copy them do not. kubectl get syncpolicies shows the policies of the namespace; their status.targets say which
            ArchiveNode lacks files, and why.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archivecopiestoofew
      # New files have one copy until the holders have fetched and verified them.
      - alert: ArchiveCollectionAtRisk
        expr: >-
          max by (namespace, pod, collection) (archivestream_node_collection_files_at_risk) > 0
          unless max by (namespace, pod, collection) (archivestream_node_collection_copies_unreachable) > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} files of collection {{ $labels.collection }} of {{ $labels.pod }} have too few verified copies"
          description: >-
            kubectl archive copies ARCHIVE COLLECTION shows which holder is unreachable, lacks files or has damaged ones; --at-risk lists the files.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archivecollectionatrisk
      - alert: ArchiveCollectionLacksHolders
        expr: max by (namespace, pod, collection) (archivestream_node_collection_copies_unreachable) > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: Collection {{ $labels.collection }} of {{ $labels.pod }} has fewer known holders than minCopies
          description: >-
            This does not resolve by itself. Ask more archives to mirror it, and name them as custodians if it is restricted, or lower minCopies.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archivecollectionlacksholders
      - alert: ArchiveCopyingStopped
        expr: max by (node) (archivestream_node_trouble{type="CopyingStopped"}) > 0
        for: 30m
        labels: { severity: warning, namespace: '{{ reReplaceAll "/.*" "" $labels.node }}' }
        annotations:
          summary: Restrictions of a collection of ArchiveNode {{ $labels.node }} stop the policy of a peer
          description: >-
            The condition CopyingStopped names collection and peer. Name the peer as a custodian, and ask it to convert its policy to a mirror.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archivecopyingstopped
      - alert: ArchiveMirrorAwaitsConsent
        expr: max by (node) (archivestream_node_trouble{type="ConsentPending"}) > 0
        for: 1h
        labels: { severity: info, namespace: '{{ reReplaceAll "/.*" "" $labels.node }}' }
        annotations:
          summary: A change of a mirror of ArchiveNode {{ $labels.node }} awaits consent
          description: >-
            The condition ConsentPending describes the change, and has the command that accepts it. If it is unexpected, ask the owner's
            administrators first: their key may have been stolen.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archivemirrorawaitsconsent
      - alert: ArchiveSourceFails
        expr: min by (namespace, pod, source) (archivestream_source_up) == 0
        for: 2h
        labels: { severity: warning }
        annotations:
          summary: The source {{ $labels.source }} of {{ $labels.pod }} cannot be read
          description: >-
            Its new files are not imported. The condition ProblemFree of the ArchiveNode says why.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archivesourcefails
      - alert: ArchiveSourceFilesUnavailable
        expr: max by (node) (archivestream_node_trouble{type="SourcesAvailable"}) > 0
        for: 15m
        labels: { severity: warning, namespace: '{{ reReplaceAll "/.*" "" $labels.node }}' }
        annotations:
          summary: ArchiveNode {{ $labels.node }} cannot serve files that stay in place at a source
          description: >-
            The condition SourcesAvailable says whether the location is unreachable, or files were changed or removed there.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archivesourcefilesunavailable
      - alert: ArchiveCrawlsFailed
        expr: max by (node) (archivestream_node_trouble{type="CrawlsFailed"}) > 0
        for: 15m
        labels: { severity: warning, namespace: '{{ reReplaceAll "/.*" "" $labels.node }}' }
        annotations:
          summary: The last run of a crawl of ArchiveNode {{ $labels.node }} captured nothing
          description: >-
            The condition CrawlsFailed names the crawl and the cause; the archive's page /crawls has its report.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archivecrawlsfailed
      # One alert for each code, or one from the condition for an archive whose own metrics are not scraped.
      - alert: ArchiveNeedsAttention
        expr: >-
          max by (node, code) (label_join(
          label_replace(archivestream_node_problems{severity="error"} > 0, "archive", "$1", "pod", "(.+)-[0-9]+"),
          "node", "/", "namespace", "archive"))
          or on (node) max by (node) (archivestream_node_trouble{type="ProblemFree"}) > 0
        for: 1h
        labels: { severity: warning, namespace: '{{ reReplaceAll "/.*" "" $labels.node }}' }
        annotations:
          summary: ArchiveNode {{ $labels.node }} has had a problem for an hour {{ $labels.code }}
          description: >-
            The condition ProblemFree names the problems; the archive's page /state has their causes and remedies.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archiveneedsattention
      - alert: ArchiveOperatorHotLoop
        expr: sum by (controller) (increase(archivestream_hotloop_total[1h])) > 0
        labels: { severity: warning }
        annotations:
          summary: The controller {{ $labels.controller }} is in a loop triggered by its own writes
          description: >-
            The operator throttles the object, which its log names. Check for an admission webhook that changes what the operator writes;
            otherwise please report a bug.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archiveoperatorhotloop
      # More than a tenth of the reconciles fail, or more than one in ten seconds. A failing object is retried only every five minutes.
      - alert: ArchiveOperatorReconcileErrors
        expr: >-
          sum by (controller) (rate(controller_runtime_reconcile_errors_total{controller=~"archive-node|node-identity|federation-peer|invited-peers|sync-policy|archive-collection|crawl|discovery|federation-group|group-members"}[10m]))
          > 0.1 * clamp_max(sum by (controller) (rate(controller_runtime_reconcile_total{controller=~"archive-node|node-identity|federation-peer|invited-peers|sync-policy|archive-collection|crawl|discovery|federation-group|group-members"}[10m])), 1)
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: Reconciles of {{ $labels.controller }} keep failing
          description: The operator logs object and error as a warning from the fifth failure in a row; rest_client_requests_total shows the API server's responses.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archiveoperatorreconcileerrors
      - alert: ArchiveOperatorPanics
        expr: sum by (controller) (increase(controller_runtime_reconcile_panics_total{controller=~"archive-node|node-identity|federation-peer|invited-peers|sync-policy|archive-collection|crawl|discovery|federation-group|group-members"}[1h])) > 0
        labels: { severity: warning }
        annotations:
          summary: The controller {{ $labels.controller }} had an unexpected exception
          description: Please report it with the stack in the operator's log.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archiveoperatorpanics
      - alert: ArchiveOperatorWatchStale
        expr: max by (kind) (archivestream_reflector_last_event_age_seconds) > 900
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The operator has had no watch response for {{ $labels.kind }} in 15 minutes
          description: A watch ends after ten minutes at most, so this one is dead. /readyz of the operator says more.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archiveoperatorwatchstale
      - alert: ArchiveOperatorMissedEvents
        expr: sum by (kind) (increase(archivestream_cache_missed_events_total[1h])) > 100
        labels: { severity: info }
        annotations:
          summary: Watches missed {{ $value }} changes of {{ $labels.kind }}
          description: Usually the API server was restarted. If this recurs, something between it and the operator breaks watches.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archiveoperatormissedevents
      - alert: ArchiveOperatorEventLoopSlow
        expr: max by (pod) (nodejs_eventloop_delay_seconds{quantile="0.99"}) > 0.25
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: The operator {{ $labels.pod }} is too busy to renew its Lease in time
          description: A leader that cannot renew its Lease exits. Give the operator more CPU.
          runbook_url: https://archivestream.github.io/archive-operator/docs/reference/alerts.html#archiveoperatoreventloopslow
