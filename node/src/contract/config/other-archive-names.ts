/** The names of other archives and of their protocols, for commands that load no schemas. */
import { cleanName } from "../identity/peer-name.ts";

export const OTHER_PROTOCOLS = ["memento", "cdx"] as const;
export type OtherProtocol = (typeof OTHER_PROTOCOLS)[number];

export function otherArchiveName({ name, url }: { readonly name?: string; readonly url: string }): string {
  return cleanName(name) ?? URL.parse(url)?.host ?? url;
}
