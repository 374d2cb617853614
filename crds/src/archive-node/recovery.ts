/** Spec and status of an ArchiveNode for backups and restores on request, and for failover. */
import { count, duration, nodeID, objectName, sequence, time } from "../schema/formats.ts";
import { atomicList, boolean, type Docs, enumOf, mapList, object, set, string } from "../schema/structure.ts";

/** Does not use the format `date-time`: it is a name, and CEL would treat it as a timestamp. */
export function backupName(docs: Docs) {
  return string(docs, {
    maxLength: 20,
    pattern: "^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$",
    expected: "a time such as 2026-01-31T02:30:00Z",
  });
}

export function requestName(docs: Docs) {
  return string(docs, { minLength: 1, maxLength: 63, pattern: "^[A-Za-z0-9][-A-Za-z0-9_.:]*$" });
}

export const restore = object(
  {
    description:
      "Adds to the running archive the files that it lacks from a backup at the destination, except withdrawn ones. Its restrictions apply to the archive, too. Removes no file and restarts no pod. The condition `BackupRestored` and `status.backup.restore` report progress and result.",
    absent: "No restore.",
  },
  {
    required: { request: requestName({ description: "Any name. Each new value starts one restore." }) },
    optional: {
      backup: backupName({
        description: "Name of the backup, such as one in `status.backup.available` or `status.backup.uncontinued`.",
        absent: "The default backup, usually the newest.",
      }),
      archive: nodeID({
        description: "Node id of the archive that made the backup.",
        absent: "The key `archive` of the Secret, else this archive.",
      }),
    },
  },
);

export const failover = object(
  {
    description:
      "When a read replica replaces a failed primary without `kubectl archive promote`. With `storage.objectStore` or `storage.filesVolume`, that needs `promotableReplica`.",
    absent: "Automatically, after two minutes.",
  },
  {
    optional: {
      mode: enumOf(
        {
          description:
            "`Automatic`: when the primary does not serve and has a successor on another machine, or when its pod is gone and no machine can run its replacement. The replica must have been nearly current when the primary became unavailable. A primary with a successor pauses writes while it reaches neither that pod nor the operator. `Manual`: never.",
          absent: "`Automatic`.",
        },
        ["Automatic", "Manual"],
      ),
      delay: duration({
        description:
          "How long the primary must not have served. Without a successor: how long it must have been unschedulable.",
        absent: "`2m`.",
      }),
      promotableReplica: boolean({
        description:
          "With `storage.objectStore` or `storage.filesVolume`, `true` makes the second pod of `replicas` one that can be promoted: `NAME-1`, with a volume of `storage.size`. Further pods are cache replicas. A change replaces the primary's pod. Without these fields, every replica can be promoted anyway.",
        absent:
          "`false`: all replicas of such an archive are cache replicas, so it neither switches over nor fails over.",
      }),
    },
  },
);

function countedBackups(docs: Docs) {
  const required = {
    backup: backupName({ description: "Its name." }),
    archive: nodeID({ description: "Node id of the archive that made it." }),
    files: count({ description: "Number of files in it." }),
  };
  const optional = {
    leftAtSources: count({
      description: "Further files that it does not contain, because they stay in place at a source.",
    }),
  };
  return atomicList(docs, object({ description: "One backup." }, { required, optional }), { maxItems: 64 });
}

const leftOut = atomicList(
  { description: "Files of the backup that were withdrawn or deleted after it. `collection recover` gets them back." },
  object(
    { description: "Those of one collection." },
    {
      required: {
        collection: string({ description: "Its name." }, { maxLength: 253 }),
        files: count({ description: "Number of files." }),
        isDeleted: boolean({ description: "The whole collection is deleted." }),
      },
    },
  ),
  { maxItems: 64 },
);

/** Members of `status.backup`. */
export const backupResults = {
  available: atomicList(
    { description: "Backups of the present node id when the bucket was last read: the newest 64, newest first." },
    backupName({ description: "Name of a backup: the time at which it began." }),
    { maxItems: 64 },
  ),
  backups: countedBackups({ description: "The backups of `available`, with their numbers of files." }),
  uncontinued: countedBackups({
    description:
      "Backups of this archive with files, withdrawals or blocks that its volume never had. They are not superseded and do not expire.",
  }),
  missingKey: object(
    { description: "The identity that made the backups with this name, while the archive lacks its key." },
    {
      required: {
        archive: string({ description: "Its node id." }, { maxLength: 64 }),
        backup: backupName({ description: "Its last backup." }),
      },
    },
  ),
  lastDrill: object(
    { description: "The last restore drill that succeeded. The condition `BackupHealthy` reports one that failed." },
    {
      required: {
        time: time({ description: "When it began." }),
        backup: backupName({ description: "The backup that it tested." }),
        files: count({ description: "Files that were present with their size." }),
        sampledFiles: count({ description: "Files that were read and matched their hash." }),
        replayedCaptures: count({ description: "Captures of these files that were replayed." }),
      },
    },
  ),
  requested: object(
    { description: "The backup of `spec.backup.request`." },
    {
      required: {
        request: requestName({ description: "The request." }),
        state: enumOf(
          { description: "A backup that failed is retried, unless it was cancelled; `BackupHealthy` has the cause." },
          ["Pending", "Running", "Succeeded", "Failed"],
        ),
      },
      optional: { backup: backupName({ description: "The backup that was made." }) },
    },
  ),
  restore: object(
    { description: "The restore of `spec.backup.restore`." },
    {
      required: {
        request: requestName({ description: "The request." }),
        state: enumOf({ description: "See the condition `BackupRestored`." }, [
          "Pending",
          "Running",
          "Succeeded",
          "Incomplete",
          "Failed",
        ]),
      },
      optional: {
        backup: backupName({ description: "The backup that is restored." }),
        archive: nodeID({ description: "Node id of the archive that made it." }),
        missing: count({ description: "Files that were to be added." }),
        added: count({ description: "Files that were added; in steps of a tenth while the restore runs." }),
        withdrawn: count({ description: "Files that were left out because they were withdrawn." }),
        leftOut,
        failed: count({ description: "Files that could not be added." }),
      },
    },
  ),
};

export const restoredFrom = object(
  { description: "The backup that `spec.restoreFrom` restored last." },
  {
    required: {
      backup: backupName({ description: "Its name." }),
      archive: nodeID({ description: "Node id of the archive that made it." }),
      files: count({ description: "Number of files in it." }),
      time: time({ description: "When it was restored." }),
    },
    optional: {
      leftOut,
      isKeyMissing: boolean({
        description:
          "Another identity with this archive's name made the backup, and the archive lacks that key. Absent if the archive makes backups.",
      }),
      name: string(
        { description: "Namespace and name of that archive, as far as the backup records them." },
        { maxLength: 320 },
      ),
    },
  },
);

export const primary = object(
  { description: "The primary: the pod that accepts writes. Present with read replicas, and after a promotion." },
  {
    required: {
      pod: objectName({ description: "Its name." }),
      term: sequence({ description: "Number of promotions so far." }),
    },
    optional: {
      successor: objectName({
        description:
          "The replica that confirms the primary, and replaces it if it stops serving. Changes when the primary has acknowledged the change.",
      }),
      silentSince: time({ description: "While a primary with a successor does not answer the operator: since when." }),
      unmerged: set(
        {
          description:
            "Former primaries that have not handed over their last changes. Their takedowns may be missing, and they may still serve pages.",
        },
        objectName({ description: "A pod." }),
        { maxItems: 32 },
      ),
      unreadySince: time({ description: "While the primary is not ready: when the operator first saw that." }),
      candidates: mapList(
        {
          description:
            "While the primary is silent or not ready: the replicas that could be promoted, the most complete first.",
        },
        "pod",
        object(
          { description: "One read replica." },
          {
            required: {
              pod: objectName({ description: "Its name." }),
              risk: string({ description: "What could be lost by promoting it." }, { maxLength: 512 }),
            },
            optional: {
              completeUntil: time({ description: "It has everything that was acknowledged before this time." }),
            },
          },
        ),
        { maxItems: 32 },
      ),
    },
  },
);
