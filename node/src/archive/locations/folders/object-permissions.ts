/**
 * Sets the permissions of files in a folder that is used in place of a bucket, and explains errors that permissions cause. Such
 * a folder is often a network share, which compares numeric user ids, and these differ between servers. So access is granted
 * through a Unix group: that of the top folder, which contains all the files.
 */

import { accessSync, constants, fchmodSync, fchownSync, fstatSync, type Stats, statfsSync, statSync } from "node:fs";
import { dirname } from "node:path";
import { shellWord } from "../../../platform/shell-word.ts";

const { R_OK, W_OK, X_OK } = constants;
const SET_GROUP_ID = 0o2000;
/**
 * The error codes that mean that access, or a change of a file's group or mode, was refused. Such a change is then skipped: SMB
 * and FAT file systems take group and mode from the mount options, and a user cannot choose a group of which it is no member.
 */
const REFUSALS: readonly unknown[] = ["EPERM", "EACCES", "EINVAL", "ENOTSUP", "EOPNOTSUPP", "ENOSYS"];

/**
 * The mode of a new file. Its owner may read and write it, and its group may do so as far as the top folder's mode allows.
 * Other users get no access, because the file may belong to a restricted collection.
 *
 * @param top - the stats of the folder that is used in place of a bucket
 */
export const fileMode = (top: Stats): number => 0o600 | (top.mode & 0o060);
export const folderMode = (top: Stats): number => 0o700 | (top.mode & 0o070);

/**
 * Gives a new file or folder the Unix group of `top`, the folder that is used in place of a bucket, and the permissions that
 * the group has there, whatever the umask. If the file system refuses, the file stays as it is.
 */
export function shareWithGroup(fd: number, top: Stats): void {
  if (fstatSync(fd).gid !== top.gid) isAllowed(() => fchownSync(fd, -1, top.gid));
  const made = fstatSync(fd);
  const mode = made.isDirectory() ? folderMode(top) : fileMode(top);
  if (made.gid !== top.gid || (made.mode & 0o777) === mode) return;
  // A folder should keep the set-group-ID bit that it has inherited. If that fails, try again without the bit, because
  // systemd's option RestrictSUIDSGID refuses any mode that has it.
  if (!isAllowed(() => fchmodSync(fd, mode | (made.mode & SET_GROUP_ID)))) isAllowed(() => fchmodSync(fd, mode));
}

export interface Ownership {
  readonly user: number;
  readonly group: number;
  readonly mode: number;
  /** Whether the user, group and mode come from options of the mount, so that the file server cannot change them. */
  readonly isSetByMount: boolean;
}

/** `CIFS_SUPER_MAGIC` and `SMB2_SUPER_MAGIC` of Linux. */
const SMB_TYPES: readonly number[] = [0xff534d42, 0xfe534d42];

export function ownershipOf(path: string): Ownership {
  const { uid, gid, mode } = statSync(path);
  return { user: uid, group: gid, mode: mode & 0o7777, isSetByMount: SMB_TYPES.includes(statfsSync(path).type) };
}

interface Denial {
  readonly folder: string;
  /** The file or folder whose permissions are in the way. */
  readonly path: string;
  readonly owner: { readonly user: number; readonly group: number; readonly mode: string };
  /** The numeric id of the Unix user as which this process runs. */
  readonly user: number;
  /** The Unix group of `folder`, and whether this process is in that group. Absent if access is denied by a parent of `folder`. */
  readonly group?: { readonly id: number; readonly isMember: boolean };
}

/**
 * Finds the file or folder whose permissions have caused an `EACCES` error.
 *
 * @param folder - the folder that is used in place of a bucket
 * @returns `undefined` for other errors, or if no permissions explain the error
 */
export function denialOf(
  folder: string,
  error: NodeJS.ErrnoException & { readonly dest?: string },
): Denial | undefined {
  if (error.code !== "EACCES") return undefined;
  const isChange = ["mkdir", "rename", "rmdir", "unlink"].includes(error.syscall ?? "");
  const [path] = [error.path, error.dest].flatMap((one) => (one && obstacleTo(one, isChange)) ?? []);
  if (path === undefined) return undefined;
  const { uid, gid, mode } = statSync(path);
  const owner = { user: uid, group: gid, mode: (mode & 0o7777).toString(8) };
  const denial = { folder, path, owner, user: process.geteuid?.() ?? -1 };
  if (path.length < folder.length) return denial;
  const id = statSync(folder).gid;
  return { ...denial, group: { id, isMember: process.getgroups?.().includes(id) === true } };
}

export function denialText({ folder, path, owner, user, group }: Denial): string {
  const cause = `${path} denies access to the node's user ${user} (owner ${owner.user}, group ${owner.group}, mode ${owner.mode})`;
  if (group === undefined) return `${cause}: run as root: chmod a+x ${shellWord(path)}`;
  // The final slash makes the suggested commands follow a symbolic link.
  const top = shellWord(`${folder}/`);
  return group.isMember
    ? `${cause}: run as root: chgrp -R ${group.id} ${top} && chmod -R ug+rwX,o-rwx ${top}`
    : `${cause}: add the user to the folder's group and restart the node; or, if no other user needs the folder, run as root: chown -R ${user} ${top} && chmod -R u+rwX ${top}`;
}

function obstacleTo(path: string, isChange: boolean): string | undefined {
  const denies = (one: string, mode: number) => !isAllowed(() => accessSync(one, mode));
  const above: string[] = [];
  for (let at = path; at !== dirname(at); at = dirname(at)) above.unshift(dirname(at));
  const closed = above.find((one) => denies(one, X_OK));
  if (closed !== undefined) return closed;
  const isRead = !isChange && statSync(path, { throwIfNoEntry: false }) !== undefined;
  const needed = isRead ? path : dirname(path);
  return denies(needed, isRead ? R_OK : W_OK) ? needed : undefined;
}

export function isAllowed(call: () => void): boolean {
  try {
    call();
    return true;
  } catch (error) {
    if (REFUSALS.includes((error as NodeJS.ErrnoException).code)) return false;
    throw error;
  }
}
