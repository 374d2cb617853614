/** Spec of an ArchiveNode, part 1: where WARC files, captures and full text are kept. */
import {
  annotationMap,
  cron,
  dataKey,
  duration,
  labels,
  nodeID,
  objectName,
  quantity,
  reference,
  timeZone,
  url,
} from "../schema/formats.ts";
import { cronRule } from "../schema/meaning.ts";
import { boolean, cel, enumOf, integer, object, set, string } from "../schema/structure.ts";
import { backupName, requestName, restore } from "./recovery.ts";

const claimName = objectName({
  description: "PersistentVolumeClaim in this namespace. All pods mount it, so several pods need `ReadWriteMany`.",
});

/** Bucket of an S3 service, also used by `ingest`. */
export function bucketFields(whose: string) {
  return {
    required: {
      endpoint: url({ description: `URL of the S3 service that holds ${whose}.` }),
      bucket: string(
        { description: "Name of the bucket." },
        {
          minLength: 3,
          maxLength: 63,
          pattern: "^[a-z0-9][-.a-z0-9]*[a-z0-9]$",
          expected: "the name of a bucket, without s3:// or a path: lower-case letters, digits, - and .",
        },
      ),
    },
    optional: {
      prefix: string({ description: "Key prefix inside the bucket.", absent: "The whole bucket." }, { maxLength: 512 }),
      region: string({ description: "Region to sign requests for.", absent: "`us-east-1`." }, { maxLength: 64 }),
      addressing: enumOf(
        {
          description:
            "Where requests name the bucket. `Path`: in the path of the URL. `VirtualHost`: before the host of `endpoint`, as some services require.",
          absent: "`Path`.",
        },
        ["Path", "VirtualHost"],
      ),
      credentialsRef: reference({
        description:
          "Secret with `access-key-id` and `secret-access-key`, optionally `session-token`, and `ca.crt` if the service's certificate is from a private CA. Without `access-key-id`, the keys `AWS_ACCESS_KEY_ID`, `AWS_SECRET_ACCESS_KEY` and `AWS_SESSION_TOKEN` are used. New values need no restart. Without the two keys, access is as without a Secret.",
        absent: "In an ArchiveNode, the role of `podTemplate.webIdentity`, if any. Otherwise requests are not signed.",
      }),
    },
  };
}

/** Container of Azure Blob Storage, for `ingest`. */
export const azureContainer = object(
  { description: "A container of Azure Blob Storage." },
  {
    required: {
      endpoint: url({ description: "URL of the storage account, such as `https://NAME.blob.core.windows.net`." }),
      bucket: string(
        { description: "Name of the container." },
        { minLength: 3, maxLength: 63, pattern: "^[a-z0-9][-a-z0-9]*[a-z0-9]$" },
      ),
    },
    optional: {
      prefix: string({ description: "Prefix of the blob names.", absent: "The whole container." }, { maxLength: 512 }),
      credentialsRef: reference({
        description:
          "Secret with `account-key` or `sas-token`, and optionally `ca.crt`. It also needs `host` in an ArchiveCollection, or if the host of `endpoint` is not one of Azure's. A change needs no restart.",
        absent: "In an ArchiveNode, `podTemplate.azureIdentity`, if set. Otherwise requests are anonymous.",
      }),
    },
  },
);

const filesBucket = bucketFields("the WARC files");

export const storage = object(
  { description: "Where WARC files are kept.", absent: "See `size` and `className`." },
  {
    optional: {
      size: quantity({
        description: "Size of each pod's volume, unless `readers.cacheSize` applies. It may grow, never shrink.",
        absent: "The size at creation: the chart's `archiveDefaults.storage.size`, else `10Gi`.",
      }),
      autoGrow: object(
        {
          description:
            "Grows the volumes by half when less than 15 % of one is left. Those of cache replicas cause no growth, and grow only without `readers.cacheSize`. The StorageClass must allow expansion. `size` is not changed; `status.storage.capacity` has the current size.",
          absent: "Volumes grow only when `size` is raised.",
        },
        { required: { limit: quantity({ description: "Largest size to grow to." }) } },
      ),
      claimMetadata: object(
        {
          description:
            "Labels and annotations of the claims, also of existing ones. The operator's own cannot be changed.",
        },
        {
          optional: {
            labels: labels({ description: "Labels." }),
            annotations: annotationMap({ description: "Annotations." }),
          },
        },
      ),
      className: objectName({
        description: "StorageClass of the volumes. Immutable once set; existing volumes keep their class.",
        absent: "The class at creation: the chart's `archiveDefaults.storage.className`, else the cluster's default.",
      }),
      accessMode: enumOf(
        {
          description: "Access mode of the volumes. Immutable once set; existing volumes keep their access mode.",
          absent: "`ReadWriteOnce`.",
        },
        ["ReadWriteOnce", "ReadWriteOncePod", "ReadWriteMany"],
      ),
      retention: enumOf(
        {
          description:
            "What happens to the volumes and a generated identity when the ArchiveNode is deleted; the last value applies. `Delete` needs a running operator at that time, and also deletes promised and last copies of peers' files. Cache replicas always lose their volumes.",
          absent: "`Retain`: an ArchiveNode of the same name reuses both.",
        },
        ["Retain", "Delete"],
      ),
      filesVolume: object(
        {
          description:
            "A claim, such as a file share, that holds the WARC files in place of a bucket (see `objectStore`). It is used after `kubectl archive folder NAME init --for files`. It can be set later, but not changed or removed.",
          absent: "WARC files on the pod's volume, or in `objectStore`.",
        },
        { required: { claimName } },
      ),
      objectStore: object(
        {
          description:
            "Bucket of an S3 service, or container of Azure Blob Storage, that holds the WARC files. The volume then keeps the indexes, new files, and recently read files; other files are evicted when less than a fifth is free. It can be set later, but not removed, and `bucket` and `prefix` cannot change. The access key needs permission to list, read, write and delete.",
          absent: "WARC files on the pod's volume.",
          cel: [
            cel({
              id: "kms-key-needs-kms",
              rule: "!has(self.kmsKey) || !has(self.encryption) || self.encryption != 'AES256'",
              message: "AES256 uses no KMS key: set storage.objectStore.encryption to aws:kms, or remove kmsKey",
            }),
          ],
        },
        {
          required: filesBucket.required,
          optional: {
            ...filesBucket.optional,
            encryption: enumOf(
              {
                description:
                  "Server-side encryption that uploads request, for policies that require the header `x-amz-server-side-encryption`. A change applies to new objects.",
                absent: "`aws:kms` with `kmsKey`. Otherwise the default of the bucket.",
              },
              ["AES256", "aws:kms", "aws:kms:dsse"],
            ),
            kmsKey: string(
              { description: "ARN of the KMS key for uploads.", absent: "The service chooses the key." },
              {
                minLength: 1,
                maxLength: 2048,
                pattern: "^[!-~]+$",
                expected: "the ARN or id of a key, without spaces",
              },
            ),
            provider: enumOf(
              {
                description:
                  "With `Azure`, `endpoint` is the URL of the storage account and `bucket` a container. The Secret then has the keys of `ingest[].azure.credentialsRef`, or `podTemplate.azureIdentity` is used. `region`, `addressing`, `encryption` and `kmsKey` have no effect.",
                absent: "`S3`.",
              },
              ["S3", "Azure"],
            ),
          },
        },
      ),
    },
  },
);

export const readers = object(
  {
    description:
      "With `storage.objectStore` or `storage.filesVolume`, all pods but the primary and that of `failover.promotableReplica` run in the StatefulSet `NAME-reader`, and their volumes are caches. Otherwise this has no effect.",
    absent: "Cache volumes of `storage.size`.",
  },
  {
    optional: {
      cacheSize: quantity({
        description:
          "Size of each cache replica's volume, of the class `storage.className`; less than `512Mi` counts as `512Mi`. Four fifths of it hold the indexes and recently read files. A larger size expands existing volumes, a smaller one applies to new volumes.",
        absent: "`storage.size`.",
      }),
    },
  },
);

const caRef = object(
  {
    description: "CA that signed the server's certificate.",
    absent: "The public CAs of the image; for OpenSearch, also `additionalCAs`.",
    atomic: true,
  },
  {
    required: { name: objectName({ description: "Secret, in this namespace." }) },
    optional: { key: dataKey({ description: "Key inside it.", absent: "`ca.crt`." }) },
  },
);

/** The fields of `spec.index.openSearch` that control the migration. */
const openSearchFields = {
  enabled: boolean({
    description:
      "`true` copies the full text to OpenSearch while the archive keeps serving, and then switches searches to it. `false` returns to the embedded index.",
    absent: "`false`.",
  }),
  embeddedIndex: enumOf(
    {
      description:
        "`Keep`: the index on each volume stays up to date, for failures of OpenSearch and for a rollback. `Delete`: it is deleted once OpenSearch serves searches. Setting `Keep` again rebuilds it.",
      absent: "`Keep`.",
    },
    ["Keep", "Delete"],
  ),
  indexName: string(
    {
      description:
        "Name for this archive, unique in the OpenSearch cluster. The archive uses only indexes and aliases named `INDEXNAME.*`. A change fills a new index.",
      absent: "`archive_NAMESPACE_NAME`.",
    },
    { maxLength: 200, pattern: "^[a-z0-9][-_a-z0-9]*$" },
  ),
  shards: integer(
    { description: "Primary shards. Applies when the index is created.", absent: "1." },
    { minimum: 1, maximum: 1024 },
  ),
};

export const index = object(
  {
    description: "Where the full text is indexed. Captures are always indexed on the volumes.",
    absent: "On the volumes.",
  },
  {
    optional: {
      openSearch: object(
        { description: "OpenSearch 2.19 or 3.x, shared by all pods. Used only with `enabled: true`." },
        {
          required: {
            endpoints: set({ description: "URLs of the cluster." }, url({ description: "URL." }), {
              minItems: 1,
              maxItems: 8,
            }),
          },
          optional: {
            credentialsRef: reference({ description: "Secret with `username` and `password`." }),
            caRef,
            ...openSearchFields,
          },
        },
      ),
    },
  },
);

export const coordination = object(
  {
    description: "Where state is kept that the pods of a node share, or that should survive a restart.",
    absent: "The memory of the pod.",
  },
  {
    optional: {
      redis: object(
        {
          description:
            "Redis for replay protection of signed peer requests, and for caching search results for `search.cacheTtl`. While it is unavailable, signed requests are refused with 503 and results are not cached; everything else keeps working. Its user needs `+get +set ~archivestream:*`, and `+incr` to share rate limits between pods. Its `maxmemory-policy` must be `noeviction`, or requests could be replayed.",
        },
        {
          required: {
            urlRef: object(
              {
                description:
                  "Secret with the URL, `rediss://USER:PASSWORD@HOST:PORT`, or one that begins with `rediss+sentinel://` or `rediss+cluster://`. A changed URL reaches the pods without a restart.",
                atomic: true,
              },
              {
                required: { name: objectName({ description: "Secret, in this namespace." }) },
                optional: { key: dataKey({ description: "Key inside it.", absent: "`url`." }) },
              },
            ),
          },
          optional: { caRef },
        },
      ),
    },
  },
);

export const backup = object(
  {
    description:
      "Backups into a bucket or a claim, and restores from it. Without `destinationRef` or `volume`, absent fields come from the chart's `archiveDefaults.backup`.",
    absent: "The chart's `archiveDefaults.backup`, else no backup.",
    cel: [
      cel({
        id: "backup-one-destination",
        rule: "!has(self.volume) || !has(self.destinationRef)",
        message: "backup can have only one destination: remove backup.volume or backup.destinationRef",
      }),
    ],
  },
  {
    optional: {
      schedule: cron(cronRule("backup-schedule", "backup.schedule"), {
        description: "When to back up, in `timeZone`.",
        absent: "A day after the previous backup.",
      }),
      timeZone: timeZone("backup-time-zone", "backup.timeZone"),
      destinationRef: reference({
        description:
          "Secret with `endpoint` (URL of the S3 service), `bucket`, `access-key-id` and `secret-access-key`, and optionally `prefix`, `region`, `addressing`, `encryption`, `kms-key` (as in `storage.objectStore`), `session-token` and `ca.crt`. The access keys can also have the names `AWS_ACCESS_KEY_ID` and `AWS_SECRET_ACCESS_KEY`. Without them, the role of `podTemplate.webIdentity` is used. For Azure Blob Storage: `provider` with the text `Azure`, `endpoint`, `bucket`, and `account-key` or `sas-token` unless `podTemplate.azureIdentity` is set.",
      }),
      volume: object(
        {
          description:
            "A claim, such as a file share, in place of a bucket. It is used after `kubectl archive folder NAME init --for backups`.",
        },
        { required: { claimName } },
      ),
      request: requestName({
        description:
          "Any name, such as `before-upgrade`. Each new value starts one backup, and restarts no pod. `status.backup.requested` has the result.",
        absent: "Scheduled backups only.",
      }),
      restore,
      supersede: set(
        {
          description:
            "Backups in `status.backup.uncontinued` or `missingKey` without whose files or key the archive continues on purpose. A new backup starts, and becomes the default for restores. The named ones stay in the bucket.",
          absent: "No backup is superseded by one that lacks its files.",
        },
        backupName({ description: "Name of a backup." }),
        { maxItems: 64 },
      ),
      drillDays: integer(
        { description: "Days between restore drills. 0: only on request.", absent: "30." },
        { minimum: 0, maximum: 3650 },
      ),
      includeInPlace: boolean({
        description: "Also back up the files that stay at sources with `inPlace`.",
        absent: "Backups list these files and their withdrawals, but do not contain them.",
      }),
      retention: object(
        {
          description:
            "Which backups are kept, besides the newest one and those that are uncontinued, superseded or of a former node id.",
          absent: "All of them.",
        },
        {
          optional: {
            copies: integer({ description: "Number of most recent backups to keep." }, { minimum: 1, maximum: 1000 }),
            age: duration({ description: "Backups older than this are deleted." }),
          },
        },
      ),
    },
  },
);

export const restoreFrom = object(
  {
    description: "Restores a new node from a backup or a peer. Without `ifPresent`, it can be set only at creation.",
    absent: "The node starts empty.",
    cel: [
      cel({
        id: "restore-one-source",
        rule: "has(self.backupRef) != has(self.peerRef) || has(self.volume)",
        message:
          "restoreFrom must have exactly one source: set restoreFrom.backupRef, restoreFrom.volume or restoreFrom.peerRef",
      }),
      cel({
        id: "restore-volume-alone",
        rule: "!has(self.volume) || !(has(self.backupRef) || has(self.peerRef))",
        message:
          "restoreFrom with volume can have no other source: remove restoreFrom.backupRef and restoreFrom.peerRef",
      }),
      cel({
        id: "restore-backup-needs-bucket",
        rule: "!has(self.backup) || has(self.backupRef) || has(self.volume)",
        message: "restoreFrom.backup selects a backup: set restoreFrom.backupRef or restoreFrom.volume, or remove it",
        fieldPath: ".backup",
      }),
      cel({
        id: "restore-if-present-needs-bucket",
        rule: "!has(self.ifPresent) || has(self.backupRef) || has(self.volume)",
        message:
          "restoreFrom.ifPresent looks for a backup: set restoreFrom.backupRef or restoreFrom.volume, or remove it",
        fieldPath: ".ifPresent",
      }),
    ],
  },
  {
    optional: {
      backupRef: reference({
        description:
          "Secret as in `backup.destinationRef`. To restore an archive of another name or namespace, put its node id into the key `archive`.",
      }),
      volume: object(
        {
          description:
            "A claim as in `backup.volume`. One that was never initialized stops the pod, also with `ifPresent`.",
        },
        {
          required: { claimName },
          optional: {
            archive: nodeID({
              description: "The archive to restore, if it had another name or namespace.",
              absent: "This archive.",
            }),
          },
        },
      ),
      backup: backupName({
        description:
          "Name of the backup at `backupRef` or `volume`. What later backups record as withdrawn stays withdrawn.",
        absent: "The default backup, usually the newest.",
      }),
      ifPresent: boolean({
        description:
          "`true` restores whenever the volume never had files, and starts empty if the bucket has no backup that belongs to this archive, as by its node id, or its name and namespace. A bucket that cannot be read stops the pod. With it, `restoreFrom` can be added later and stay in the manifest.",
        absent: "`false`: a missing backup stops the pod.",
      }),
      peerRef: reference({
        description:
          "FederationPeer from which the files that it offers in this archive's collections are copied. The `Restored` condition reports progress.",
      }),
    },
  },
);
