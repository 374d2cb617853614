/**
 * Well-known public archives that an administrator can switch on. The addresses are those that Memento clients such as
 * MemGator publish; the services themselves are never contacted before they are switched on.
 */
import type { OtherArchiveSetting } from "../../contract/settings/other-archives.ts";

type NamedArchive = OtherArchiveSetting & { readonly name: string };

/** Those that are suggested. */
export const PUBLIC_ARCHIVES: readonly NamedArchive[] = [
  { id: "internet-archive", name: "Internet Archive", protocol: "cdx", url: "https://web.archive.org/cdx/search/cdx" },
  { id: "arquivo-pt", name: "Arquivo.pt", protocol: "cdx", url: "https://arquivo.pt/wayback/cdx" },
  { id: "archive-it", name: "Archive-It", protocol: "memento", url: "https://wayback.archive-it.org/all/" },
  { id: "australia", name: "Australian Web Archive", protocol: "memento", url: "https://web.archive.org.au/awa/" },
  { id: "iceland", name: "Icelandic Web Archive", protocol: "memento", url: "https://vefsafn.is/" },
];

/** Those whose ids are accepted. The Library of Congress has asked MemGator not to query it. */
export const KNOWN_ARCHIVES: readonly NamedArchive[] = [
  ...PUBLIC_ARCHIVES,
  {
    id: "library-of-congress",
    name: "Library of Congress",
    protocol: "memento",
    url: "https://webarchive.loc.gov/all/",
  },
];
