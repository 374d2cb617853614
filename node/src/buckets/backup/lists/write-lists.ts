/** Writes the lists of all collections, for a backup or a data folder. The product never reads them. */
import { type ListedCollection, type ListPart, type Survey, versionOf } from "./survey.ts";
import { descriptionRows, fileLines, hiddenRows, rows, ruleRows, safeName } from "./texts.ts";

/** Paths are relative to the bucket's prefix or the data folder. */
interface ListTarget {
  readonly nodeId: string;
  /** Of the lists, with a final slash. */
  readonly folder: string;
  readonly hasFile: (hash: string) => boolean;
  readonly pathOf: (hash: string) => string;
  /** A list is named after its content, so one that exists is not written again. */
  readonly existing: ReadonlySet<string>;
  readonly write: (path: string, text: string) => Promise<void>;
}

interface WrittenLists {
  /** The text of `collections.tsv`. */
  readonly index: string;
  /** The text of the list of restrictions. */
  readonly hidden: string;
  /** Of the lists that `index` names. */
  readonly versions: string[];
}

export async function writeLists(
  survey: Survey,
  collections: readonly ListedCollection[],
  target: ListTarget,
  signal: AbortSignal,
): Promise<WrittenLists> {
  const written = { index: "", hidden: "", versions: [] as string[] };
  for (const collection of collections) {
    const { name } = collection;
    written.index += descriptionRows(collection, target.nodeId) + ruleRows(collection);
    written.hidden += ruleRows(collection);
    for await (const part of survey.parts(collection, signal)) {
      written.hidden += hiddenRows(name, part);
      if (part.hashes.length === 0) continue;
      const absent = new Set(part.hashes.filter((hash) => !target.hasFile(hash)));
      const version = versionOf([name, part.hashes, [...absent], [...part.hidden]]);
      const path = `${target.folder}${safeName(name)}.${version}.sha256`;
      if (!target.existing.has(path)) await target.write(path, await textOf(part, absent, target));
      written.index += rows(name, "list", [path]);
      written.versions.push(version);
    }
  }
  return written;
}

async function textOf(part: ListPart, absent: ReadonlySet<string>, { pathOf }: ListTarget): Promise<string> {
  let text = "";
  for await (const file of part.files())
    text += fileLines(file, absent.has(file.hash) ? undefined : pathOf(file.hash), part.hidden.has(file.hash));
  return text;
}
