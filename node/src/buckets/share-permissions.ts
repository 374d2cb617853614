/**
 * Warns if Kubernetes would change the group of all files on a volume that has the archive's files or backups. To apply the
 * pod's `fsGroup`, the kubelet walks through all files at each mount, as root. If an NFS server denies root its privileges
 * ("root squash"), the kubelet cannot enter the archive's folders, and the pod does not start.
 *
 * @see https://github.com/kubernetes-csi/csi-driver-nfs/issues/894
 */
import { callFolder } from "../archive/locations/folders/folder-access.ts";
import type { Ownership } from "../archive/locations/folders/object-permissions.ts";
import type { NodeConfig } from "../contract/config/config-schema.ts";
import type { Component } from "../platform/lifecycle/component.ts";
import type { NodeState } from "../platform/lifecycle/node-state.ts";
import { configuredFolders } from "./configured-folders.ts";

const INTERVAL_MS = 60_000;
const SET_GROUP_ID = 0o2000;
/**
 * If a volume's top folder has these permission bits and the pod's `fsGroup`, the kubelet does not change the volume's files
 * (with `fsGroupChangePolicy: OnRootMismatch`).
 */
const EXPECTED_MODE = 0o2770;

/**
 * Returns a warning if the group or mode of a volume may make the kubelet change all its files.
 *
 * @param top - the owner, group and mode of the volume's top folder
 * @param secret - the same of a mounted Secret. Its group reveals the pod's `fsGroup`, even if OpenShift has chosen that
 */
export function permissionsWarning(folder: string, top: Ownership, secret: Ownership): string | undefined {
  const hasFsGroup = (secret.mode & SET_GROUP_ID) !== 0;
  if (!hasFsGroup || top.isSetByMount) return undefined;
  if (top.group === secret.group && (top.mode & EXPECTED_MODE) === EXPECTED_MODE) return undefined;
  // A folder of root with the expected mode gets here only if its group is not the pod's `fsGroup`. That needs no warning,
  // because its storage driver evidently ignores `fsGroup`: otherwise the kubelet would have changed the group, or failed to
  // mount it.
  if (top.user === 0 && top.mode === EXPECTED_MODE) return undefined;
  return (
    `${folder} has group ${top.group} and mode ${top.mode.toString(8)}, so Kubernetes may change all its files or fail to mount it: ` +
    `on the file server, run chgrp ${secret.group} and chmod 2770 on the top folder`
  );
}

/**
 * Checks the permissions of the folders for files and backups every minute, and reports wrong ones as `folder-permissions`.
 *
 * @returns `undefined` outside Kubernetes, and if the configuration names no such folder
 */
export function watchSharePermissions(config: NodeConfig, state: Pick<NodeState, "check">): Component | undefined {
  const folders = new Set(Object.values(configuredFolders(config)).filter((folder) => folder !== undefined));
  const secret = config.files?.keys;
  if (config.namespace === undefined || secret === undefined || folders.size === 0) return undefined;
  const warnings = new Map<string, string | undefined>();
  state.check("folder-permissions", () => [...folders].flatMap((folder) => warnings.get(folder) ?? []));
  const ownership = (path: string) => callFolder("ownership", { root: path, path });
  const inspect = async (folder: string): Promise<void> => {
    warnings.set(folder, permissionsWarning(folder, await ownership(folder), await ownership(secret)));
  };
  // Failures are ignored, because other checks report a folder that is missing or hangs.
  const inspectAll = (): void => void Promise.allSettled([...folders].map(inspect));
  let timer: NodeJS.Timeout | undefined;
  return {
    name: "share permissions",
    start: async () => {
      inspectAll();
      timer = setInterval(inspectAll, INTERVAL_MS).unref();
    },
    stop: async () => clearInterval(timer),
  };
}
