/** Reads the ConfigMaps of a Crawl and joins them to one list. Only their key `seeds` is read, and nothing quotes it. */
import { hash } from "node:crypto";
import { gzipSync } from "node:zlib";
import type { Crawl } from "@archivestream/crds";
import type { ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import type { NamedWatch } from "../../../cluster/named-watch.ts";
import type { CrawlRefusal } from "../../../model/crawl-placement.ts";
import type { KeyedObject } from "../references/pod-references.ts";
import { SecretFindings } from "../references/secret-findings.ts";
import { SEEDS_FILE } from "../resources/mounts.ts";

export interface SeedList {
  readonly sha256: string;
  readonly base64: string;
}

export interface CrawlSeeds {
  /** Those that stay in the entry. */
  readonly inline: readonly string[];
  readonly list?: SeedList;
  readonly refusal?: CrawlRefusal;
}

type ReadConfigMap = (key: ObjectKey, signal: AbortSignal) => Promise<KeyedObject | undefined>;

/** Longer lists would fill the settings document, which all entries of the archive share. */
const MAX_INLINE_CHARS = 2_048;
const NEWLINE = Buffer.from("\n");

export class CrawlSeedLists {
  readonly #read: ReadConfigMap;
  readonly #findings: SecretFindings<CrawlSeeds>;

  constructor(read: ReadConfigMap, watch: NamedWatch) {
    this.#read = read;
    this.#findings = new SecretFindings(watch);
  }

  of({ metadata, spec: { seeds = [], seedsRefs = [] } }: Crawl, signal: AbortSignal): Promise<CrawlSeeds> {
    const { namespace, uid, generation } = metadata;
    const names = [...new Set(seedsRefs.map(({ name }) => name))];
    const isShort = seeds.join().length <= MAX_INLINE_CHARS;
    if (names.length === 0 && isShort) {
      this.forget(metadata);
      return Promise.resolve({ inline: seeds });
    }
    return this.#findings.of(metadata, { spec: { uid, generation }, names }, async () => {
      const parts: Buffer[] = isShort ? [] : [Buffer.from(seeds.join("\n"))];
      for (const name of names) {
        const part = seedsIn(await this.#read({ namespace, name }, signal));
        const message = `ConfigMap ${name} of spec.seedsRefs does not exist, or has nothing in its key ${SEEDS_FILE}`;
        if (part.length === 0) return { inline: [], refusal: { reason: "SeedsNotFound", message } };
        parts.push(part);
      }
      const content = joinLists(parts);
      const list = { sha256: hash("sha256", content), base64: content.toString("base64") };
      return { inline: isShort ? seeds : [], list };
    });
  }

  forget(crawl: ObjectKey): void {
    this.#findings.forget(crawl);
  }
}

function seedsIn({ data, binaryData }: KeyedObject = {}): Buffer {
  const text = data?.[SEEDS_FILE];
  return text === undefined ? Buffer.from(binaryData?.[SEEDS_FILE] ?? "", "base64") : Buffer.from(text);
}

const isGzip = (part: Buffer): boolean => part[0] === 0x1f && part[1] === 0x8b;

/**
 * A gzip file may have several members, so the operator never decompresses what users wrote. Level 0 gives the same
 * bytes in every release, and another list would start a crawl again.
 */
function joinLists(parts: readonly Buffer[]): Buffer {
  const separated = parts.flatMap((part, index) => (index === 0 ? [part] : [NEWLINE, part]));
  if (!parts.some(isGzip)) return Buffer.concat(separated);
  return Buffer.concat(separated.map((part) => (isGzip(part) ? part : gzipSync(part, { level: 0 }))));
}
