/** Finds the mistakes in members that name a bucket or a folder. Their unions would report those of the wrong form. Pure. */
import { BackupFolder } from "../../contract/config/bucket-fields.ts";
import { NodeConfigSchema } from "../../contract/config/config-schema.ts";
import { schemaProblemOf } from "../../contract/schemas/schema-problem.ts";
import { membersOf } from "../../contract/settings/accept-entries.ts";
import type { FieldProblem, Members } from "../../contract/settings/entry-kind.ts";

export function locationProblem({ objectStore, backup, restoreFrom }: Members): FieldProblem | undefined {
  const [inBucket, inFolder] = NodeConfigSchema.properties.objectStore.anyOf;
  const names = Object.keys(membersOf(objectStore));
  const isFolder = names.includes("folder");
  const ofBucket = names.find((name) => name in inBucket.properties && !(name in inFolder.properties));
  if (isFolder && ofBucket !== undefined) {
    return { path: `/objectStore/${ofBucket}`, problem: "only a bucket has this field: remove it, or remove folder" };
  }
  for (const [path, schema, value] of [
    ["/objectStore", isFolder ? inFolder : inBucket, objectStore],
    ["/backup/destination", BackupFolder, membersOf(backup)["destination"]],
    ["/restoreFrom", BackupFolder, restoreFrom],
  ] as const) {
    const found = value === membersOf(value) ? schemaProblemOf(schema, value) : undefined;
    if (found !== undefined) return { ...found, path: `${path}${found.path}` };
  }
  return undefined;
}
