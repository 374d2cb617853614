/** The paths of the pages of groups. No collection name begins with an underscore. Pure. */

export const GROUPS_PATH = "/_groups";
export const GROUP_PATH = "/_group";

/** @param member - the one that the picture is about */
export function groupPath(name: string, member?: string): string {
  return `${GROUP_PATH}?name=${name}${member === undefined ? "" : `&member=${member}#picture`}`;
}
