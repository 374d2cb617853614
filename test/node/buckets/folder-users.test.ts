/**
 * Processes with different user numbers use one folder.
 *
 * @module-tag system
 */
import { execFileSync } from "node:child_process";
import { chmod, chown, mkdir } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { writeMarker } from "../../../node/src/archive/locations/folders/object-calls.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const [FIRST, SECOND, GROUP] = [64_001, 64_002, 64_100];
const CALLS = new URL("../../../node/src/archive/locations/folders/object-calls.ts", import.meta.url);

/** Reads, deletes and writes one object, with the umask of the systemd unit. @returns its former content, or the error */
function replaceAs(user: number, root: string, groups: readonly number[] = [GROUP]): string {
  const script = `const { OBJECT_CALLS: calls } = await import(${JSON.stringify(CALLS)});
    process.umask(0o077), process.setgroups([${groups.join()}]), process.setgid(${user}), process.setuid(${user});
    const object = { root: process.argv[1], key: "backups/id/time/journal", draft: "${user}", position: 0 };
    try {
      const former = calls.readObject({ ...object, length: 5 });
      calls.deleteObject(object);
      calls.writeDraft({ ...object, bytes: Buffer.from("${user}") });
      calls.commitDraft({ ...object, sizeBytes: 5 });
      process.stdout.write(former?.bytes ?? "");
    } catch (error) {
      process.stdout.write(error.message);
    }`;
  return execFileSync(process.execPath, ["--input-type=module", "-e", script, root], { encoding: "utf8" });
}

async function share(mode: string) {
  const dir = await tempDir("share");
  const root = join(dir.path, "the town's backups");
  await chmod(dir.path, "755");
  await mkdir(root);
  await chown(root, 0, GROUP);
  await chmod(root, mode);
  writeMarker(root);
  expect(replaceAs(FIRST, root)).toBe("");
  return { ...dir, root };
}

test.each(["2770", "775"])("members of the group replace each other's files in a folder with mode %s", async (mode) => {
  await using folder = await share(mode);
  expect([replaceAs(SECOND, folder.root), replaceAs(FIRST, folder.root)]).toEqual([`${FIRST}`, `${SECOND}`]);
  expect(execFileSync("find", [folder.root, "-mindepth", "1", "-perm", "/o=rwx"], { encoding: "utf8" })).toBe("");
});

test.each([
  ["backups", "700", FIRST, [GROUP]],
  ["backups/id/time", "750", FIRST, [GROUP]],
  ["backups/id/time/journal", "600", FIRST, [GROUP]],
  [".incoming", "750", FIRST, [GROUP]],
  ["..", "700", 0, [GROUP]],
  [".", "770", 0, []],
])("the error for %s with mode %s has a command that repairs it", async (name, mode, owner, groups) => {
  await using folder = await share("2770");
  const path = join(folder.root, name);
  await chmod(path, mode);
  const [cause, command = "false"] = replaceAs(SECOND, folder.root, groups).split("run as root: ");
  expect(cause).toContain(`${path} denies access to the node's user ${SECOND} (owner ${owner},`);
  execFileSync("sh", ["-c", command]);
  expect(replaceAs(SECOND, folder.root, groups)).toMatch(/^\d*$/);
});
