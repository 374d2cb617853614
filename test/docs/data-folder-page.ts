/** The reference page of the data folder, from the declarations of state. Pure. */
import { EDIT_STATES } from "../../node/src/archive/edits/edit-states.ts";
import { SECRET_STATES } from "../../node/src/archive/secrets/secret-states.ts";
import { FILE_STATES } from "../../node/src/platform/config/data-files.ts";
import { KEEPS, type Keep, type LiveRestore } from "../../node/src/platform/state/define-state.ts";
import { code, GENERATED, page, table } from "./markdown.ts";

const HEADINGS: Readonly<Record<Keep, string>> = {
  replicated: "Files and journal",
  secret: "Secrets",
  identity: "Identity",
  volume: "Local settings",
  index: "Indexes",
  progress: "Progress",
  cache: "Caches and unfinished work",
  member: "State of one pod",
};

const LIVE_RESTORES: Readonly<Record<LiveRestore, string>> = {
  content: "added from any backup",
  settings: "added from its own backups",
  restrictions: "only what is always kept, from its own backups",
  skipped: "not restored",
};

const INTRODUCTION = `
On its machine, a node stores its state in its data folder (\`--data\`, in pods \`/var/lib/archive-node\`). Elsewhere it writes only configured [folders](folders.md), temporary files, and
a compile cache for faster starts, to \`~/.cache/archive-operator/compiled\` if that is writable. For what to back up, see
[Copy the data folder](backups.md#copy-the-data-folder).`;

const JOURNAL = `
## Values in the journal

A promoted replica and an archive that is restored into an empty folder have all of these values. When a former primary
returns, the later of two values applies. A restore of an older backup returns to the older values. The third column
lists what is kept in the last two cases, from either side. The last column describes a
[restore into an existing archive](../operate/backup-and-keys.md#restore-into-an-existing-archive). There, "added" covers
what is always kept and the values that the archive never had. Such a restore closes collections instead of deleting them.`;

const SECRETS = `
## Kinds of secrets

The later version of each [secret](backups.md#secrets) applies. The node also reads the separate file of each kind
if there is one, and deletes it at the next change of any secret.`;

const REQUIREMENTS = `
## Requirements of the volume

SQLite needs locks and shared memory maps, so use a local disk or a block volume. NFS without locks does not work, and users
[report](https://github.com/kubernetes/kubernetes/issues/61767) that the locks fail on SMB, which includes Azure Files. A
share can hold [files and backups](folders.md) instead. Hard links are not needed.

Files are moved into \`blobs/\` by renaming, so nothing may be mounted there. The node checks this at start: it then serves
what it has, refuses new files, and reports the problem \`volume-split\`.

Only one node can use a data folder. A second one exits with code 3, and so does a node whose version is older than the
indexes in the folder.`;

export function dataFolderPage(): string {
  const kinds = EDIT_STATES.map(({ kind, contents, merge, liveRestore, waitsForBackup }) => [
    code(kind),
    contents,
    waitsForBackup === true
      ? `${merge.description} (a change reaches the bucket only with the next backup)`
      : merge.description,
    LIVE_RESTORES[liveRestore],
  ]);
  const secrets = SECRET_STATES.map(({ secret, contents, formerFile }) => [
    code(secret),
    contents,
    formerFile === undefined ? "" : code(formerFile),
  ]);
  return page(
    "# The data folder",
    GENERATED,
    INTRODUCTION,
    ...(Object.keys(KEEPS) as readonly Keep[]).map(filesSection),
    JOURNAL,
    table(["kind", "contents", "always kept", "in an existing archive"], kinds),
    SECRETS,
    table(["kind", "contents", "separate file"], secrets),
    REQUIREMENTS,
  );
}

function filesSection(keep: Keep): string {
  const states = Object.values(FILE_STATES).filter((state) => state.keep === keep);
  const rows = states.map(({ file, contents }) => [code(file), contents]);
  return page(`## ${HEADINGS[keep]}`, KEEPS[keep], table(["path", "contents"], rows));
}
