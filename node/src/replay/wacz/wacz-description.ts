/** Builds the `datapackage.json` of a WACZ file, which lists everything in it with its hash. */
import { createHash } from "node:crypto";
import type { StorageError } from "../../archive/storage/errors.ts";
import type { PackageOwner } from "../../protocol/package-signature.ts";
import { type Bytes, PackedBytes } from "./zip-writer.ts";

export const SOFTWARE = "archive-node";

interface Missing {
  readonly name: string;
  readonly title: string | undefined;
  readonly error: StorageError;
}

export interface About {
  readonly title: string;
  readonly created: Date;
  readonly signer?: PackageOwner;
  /** Those whose original is not in the package. */
  readonly revisits: { readonly count: number; readonly first: readonly object[] };
  /** Other archives hold content of the collection that this one does not. */
  readonly isPart: boolean;
  /** Set if the package has a site or a period, and not the whole collection. */
  readonly selection?: object;
}

/** The fields that count what a player will not find, each with its explanation. */
const COUNTED = [
  [
    "unindexedCaptures",
    "Captures that are in the files but not in the index, because they are compressed together with others",
  ],
  [
    "unplayableCaptures",
    "Captures that ReplayWeb.page cannot open, such as ranges of a file, and in the package of a whole collection those in ARC or Zstandard files and some kinds of revisits",
  ],
  ["unreadableCaptures", "Captures that are missing here, because the archive cannot read them"],
  ["partlyReadCaptures", "Captures whose resources may be missing here, because they could not be searched in full"],
  [
    "unassignedResources",
    "Resources that are left out although scripts of these pages may load them, because nothing tells which page requested them",
  ],
] as const;

export class Description {
  readonly missing: Missing[] = [];
  unindexedCaptures = 0;
  unplayableCaptures = 0;
  unreadableCaptures = 0;
  partlyReadCaptures = 0;
  unassignedResources = 0;
  readonly #resources = new PackedBytes();

  /** @param about - `title`: the original name of an archive file */
  async *noted(
    about: { readonly path: string; readonly title?: string | undefined },
    chunks: Bytes,
  ): AsyncGenerator<Uint8Array, void> {
    const digest = createHash("sha256");
    let bytes = 0;
    for await (const chunk of chunks) {
      digest.update(chunk);
      bytes += chunk.length;
      yield chunk;
    }
    const name = about.path.split("/").at(-1);
    const line = JSON.stringify({ name, ...about, hash: `sha256:${digest.digest("hex")}`, bytes });
    this.#resources.add(Buffer.from(`${line},\n`));
  }

  /** @param digest - gets all bytes */
  *json(
    { title, created, signer, revisits, isPart, selection }: About,
    digest: { readonly update: (bytes: Buffer) => unknown },
  ): Generator<Buffer, void> {
    const missing = this.missing.map(({ error: _error, ...file }) => file);
    const counts = COUNTED.filter(([name]) => this[name] > 0);
    const lacks = [
      missing.length > 0 &&
        `Files of the collection that are missing here, because the archive has lost them or cannot read them: ${missing.length}`,
      revisits.count > 0 &&
        `Revisits that have no content here, because their original could not be included: ${revisits.count}`,
      ...counts.map(([name, text]) => `${text}: ${this[name]}`),
      isPart && "The collection is a mirror, and other archives hold content of it that is not here",
    ].filter((lack) => lack !== false);
    const head = {
      profile: "data-package",
      wacz_version: "1.1.1",
      software: SOFTWARE,
      title,
      created: created.toISOString(),
      ...(selection && { selection }),
      complete: lacks.length === 0,
      ...(lacks.length > 0 && { description: lacks.join(". ") }),
      ...(missing.length > 0 && { missing }),
      ...(revisits.count > 0 && { revisitsWithoutOriginal: revisits }),
      ...Object.fromEntries(counts.map(([name]) => [name, this[name]])),
      ...(signer === undefined ? {} : { signer }),
    };
    const serialize = function* (resources: Iterable<Buffer>) {
      yield Buffer.from(`${JSON.stringify(head, undefined, 2).slice(0, -2)},\n  "resources": [\n`);
      let last: Buffer = Buffer.alloc(0);
      for (const lines of resources) {
        yield last;
        last = lines;
      }
      // Without the comma after the last one.
      yield last.subarray(0, -2);
      yield Buffer.from("\n]}\n");
    };
    for (const bytes of serialize(this.#resources)) {
      digest.update(bytes);
      yield bytes;
    }
  }
}
