/** The text of the plain lists. Names, titles and addresses are hostile, so they are quoted and never used as paths. Pure. */
import type { BlobInfo } from "../../../archive/archive.ts";
import type { ListedCollection, ListPart } from "./survey.ts";

/** A JSON string without characters that end a line or control a terminal. */
export function quoted(text: string): string {
  const escaped = (unit: string) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return JSON.stringify(text).replaceAll(/[\p{Cc}\p{Cf}\u2028\u2029]/gu, (one) => one.split("").map(escaped).join(""));
}

/** Leaves every valid name as it is. A restored journal may have others. */
export const safeName = (name: string): string => name.replaceAll(/[^\w-]/g, "_").slice(0, 100);

export function rows(collection: string, field: string, values: Iterable<string>): string {
  const name = safeName(collection);
  return Array.from(values, (value) => `${name}\t${field}\t${value}\n`).join("");
}

const NOTES: Readonly<Record<ListedCollection["standing"], readonly string[]>> = {
  present: [],
  "as-last-known": ["These are its last known rules. The configuration has its title, or has removed it."],
  closed: ["It is deleted or no longer declared, so all its files are hidden."],
};

export function descriptionRows({ name, title, mirror }: ListedCollection, nodeId: string): string {
  return [
    rows(name, "title", [quoted(title)]),
    rows(name, "owner", [mirror ? `${mirror.owner} (another archive)` : `${nodeId} (this archive)`]),
    rows(name, "mirror-of", mirror ? [quoted(mirror.collection)] : []),
    rows(
      name,
      "note",
      mirror?.isIndexOnly ? ["Its files are indexes. Only the owner and holders have the pages."] : [],
    ),
  ].join("");
}

export function ruleRows(collection: ListedCollection): string {
  const { name, standing, access, embargoSeconds, exclude, visibilityRules = [], pages } = collection;
  const withdrawn = pages.map(({ address, from, to }) =>
    [quoted(address), from && `from ${quoted(from)}`, to && `to ${quoted(to)}`].filter(Boolean).join(" "),
  );
  return [
    rows(name, "note", NOTES[standing]),
    rows(name, "access", [access]),
    rows(name, "embargo-seconds", embargoSeconds > 0 && standing !== "closed" ? [String(embargoSeconds)] : []),
    rows(name, "hidden-prefix", exclude.map(quoted)),
    rows(name, "hidden-address", withdrawn),
    rows(name, "rule", visibilityRules.map(quoted)),
  ].join("");
}

export function hiddenRows(collection: string, { hidden, removed }: ListPart): string {
  return rows(collection, "hidden-file", [...hidden, ...removed]);
}

/** `sha256sum -c` skips the lines that begin with `#`. @param path - `undefined` if the bytes are elsewhere */
export function fileLines({ hash, filename, size }: BlobInfo, path: string | undefined, isHidden: boolean): string {
  const name = filename === undefined ? "no name" : quoted(filename);
  const check = path === undefined ? `# ${hash} is not included` : `${hash}  ${path}`;
  return `# ${size} bytes, ${isHidden ? "HAS HIDDEN CAPTURES, " : ""}${name}\n${check}\n`;
}

export interface Readme {
  readonly what: string;
  readonly nodeId: string;
  /** Describes the folder to which all paths are relative. */
  readonly root: string;
  /** Shell pattern of `collections.tsv`. */
  readonly index: string;
  /** Shell command that prints the names of the lists of hidden files that apply. */
  readonly hiddenLists: string;
  /** A sentence about later takedowns. */
  readonly later: string;
}

export function readmeText({ what, nodeId, root, index, hiddenLists, later }: Readme): string {
  return `${what}
Node id: ${nodeId}

The files are ordinary WARC or ARC files, named by their SHA-256. You need no special software.
Run the commands below in ${root}.

collections.tsv, beside this file, has the title, owner, access and hidden addresses of each
collection, and names its lists. The lists have the original name and the SHA-256 of each file.
Quoted texts are JSON strings. They come from strangers: do not use them as paths or commands.

1. Choose a collection, and check its files. On macOS, write "shasum -a 256" for "sha256sum":

    collection=NAME
    field() { awk -F '\\t' -v c="$collection" -v f="$1" '$1 "" == c && $2 == f { print $3 }'; }
    files() { cat ${index} | field list | xargs cat; }
    files | sha256sum -c

2. See what is restricted. DO NOT PUBLISH a collection unless every line "access" says Public.
   Never publish a "hidden-file": it was withdrawn, or still contains pages that are hidden.
   ${later}

    hidden() { ${hiddenLists} | xargs cat; }
    hidden | grep "^$collection[[:space:]]" | sort -u

3. Put the other files into pywb, which recognises WARC, ARC and gzip by their content:

    pywb=$HOME/pywb
    mkdir -p "$pywb" && (cd "$pywb" && wb-manager init "$collection")
    hidden | field access | grep -q . && { hidden | field hidden-file; files; } |
      awk 'NF == 1 { hidden[$1] } NF == 2 && !/^#/ && !($1 in hidden)' |
      while read -r hash file; do cp "$file" "$pywb/collections/$collection/archive/$hash.warc.gz"; done
    (cd "$pywb" && wb-manager reindex "$collection")

   Then run "wayback --bind 127.0.0.1" in that folder.
`;
}
