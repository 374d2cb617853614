/** The parts of a location that are not sources, because they hold files that somebody has deleted. Pure. */

const anyOf = (names: readonly RegExp[]): RegExp =>
  new RegExp(`(?:^|/)(?:${names.map(({ source }) => source).join("|")})(?:/|$)`, "i");

const RECYCLE_BIN = anyOf([
  /[#@.]recycle(?:[._ ]?bin)?/, // Synology, ASUSTOR, QNAP, Samba, TrueNAS, Unraid
  /\$recycle\.bin|network (?:recycle bin(?: \d+)?|trash folder)/, // Windows, older QNAP, AFP
  /\.trash(?:es|can|-\d+)?|\.local\/share\/trash/, // macOS, Linux desktops, HDFS, GlusterFS
  /trashbox|files_trashbin|\.dropbox\.cache|\.sync\/archive/, // Buffalo, Nextcloud, Dropbox, Resilio
]);

const OTHER_COPIES = anyOf([
  /[#~@.]snapshots?|\.zfs|\.snap|\.ckpt/, // NetApp, PowerScale, Synology, Btrfs, ZFS, CephFS, Dell Unity
  /@recently-snapshot|@sharesnap|@GMT-[\d.-]+|system volume information/, // QNAP, Synology, Windows
  /\.stversions/, // Syncthing
  /@eaDir|\.AppleDouble|\._[^/]*/, // attribute files, which have the names of the files that they describe
]);

export const IN_RECYCLE_BIN = "it is in a recycle bin";

/** @param path - relative to the folder or prefix of the source, which may itself be anywhere */
export const isInRecycleBin = (path: string): boolean => RECYCLE_BIN.test(path);

/** Also true for attribute files. @param path - as for {@link isInRecycleBin} */
export const isInSnapshot = (path: string): boolean => OTHER_COPIES.test(path);

/** Recycle bins, snapshots and attribute files. @param path - as for {@link isInRecycleBin} */
export const isIgnored = (path: string): boolean => isInRecycleBin(path) || isInSnapshot(path);

/** The URL of a file in a snapshot is accepted, like a source whose folder is a snapshot. */
export function isUrlInRecycleBin(url: string): boolean {
  const path = URL.parse(url)?.pathname ?? "";
  return isInRecycleBin(path.replaceAll(/%[2-7][\da-f]/gi, (escaped) => decodeURIComponent(escaped)));
}
