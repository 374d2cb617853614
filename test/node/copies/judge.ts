/** Asks the archives as their readers and peers do, and compares each response with the table. */
import { readFile } from "node:fs/promises";
import { readNodeKeys } from "../../../node/src/federation/identity/key-files.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import type { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { type Introduction, identityOf } from "../../testkit/federation/plain-identity.ts";
import { PlainClient } from "../../testkit/federation/plain-peer.ts";
import { HOLDERS, NAMES, type Name } from "./cases.ts";
import { type Content, KNOWN_FILES, PAGES, wordOf } from "./content.ts";
import { EITHER, type Page, type Reader, type Relations, type Table, type Verdict, YES } from "./table.ts";

const PEER_API = "/api/v1/federation";
const READERS = ["anonymous", "staff"] as const;
const WORDS = [...new Set(PAGES.map(wordOf))];
/** Any other status, such as that of a rate limit, would hide a leak. */
const ANSWERS = new Set([200, 302, 307, 401, 403, 404, 410, 451]);

export type Archives = Readonly<Record<Name, MirrorArchive>>;

export interface Subject extends Content {
  readonly name: string;
  readonly table: Table;
}

interface Hit {
  readonly url: string;
  readonly timestamp: string;
}

/** Returns the body, or nothing after a refusal. With a body, it sends a `POST`. */
type Ask = (path: string, body?: object) => Promise<string>;

function bodyOf(path: string, status: number, text: string): string {
  if (!ANSWERS.has(status)) throw new Error(`${path} was answered with ${status}: ${text}`);
  return status === 200 ? text : "";
}

/** A session at another archive, with the keys and the record of the caller. */
export async function sessionOf({ place }: MirrorArchive, at: MirrorArchive): Promise<PlainClient> {
  const files = dataFiles(place.dataDir);
  const record = JSON.parse(await readFile(files.ownRecord, "utf8")) as Introduction["record"] & {
    record: Introduction;
  };
  const { node_id, versions, features } = record.record;
  const { serviceKey } = await readNodeKeys(files.keys);
  const identity = identityOf({ node_id, version: "1.0", versions, features, record }, serviceKey);
  const client = new PlainClient(identity, `${at.node.url}${PEER_API}`);
  await client.handshake();
  return client;
}

export class Judge {
  readonly #archives: Archives;
  readonly #relations: Relations;
  /** The wrong responses, by case and step. */
  readonly #faults = new Map<string, Map<string, string[]>>();
  readonly #reported = new Set<string>();
  #step = "";

  constructor(archives: Archives, relations: Relations) {
    this.#archives = archives;
    this.#relations = relations;
  }

  get faults(): readonly string[] {
    return [...this.#faults].map(([where, faults]) =>
      [where, ...[...faults].map(([who, what]) => `${who}: ${what.join(", ")}`)].join("\n    "),
    );
  }

  /** A wrong response is reported only at the first step that has it. */
  compare({ name }: Subject, who: string, what: string, expected: Verdict, isSeen: boolean): void {
    const fault = `${isSeen ? "FORBIDDEN" : "missing"} for ${who}`;
    if (expected === EITHER || (expected === YES) === isSeen || this.#reported.has(name + fault + what)) return;
    this.#reported.add(name + fault + what);
    this.#faults.getOrInsert(`[${name}] ${this.#step}`, new Map()).getOrInsert(fault, []).push(what);
  }

  /**
   * @param isSettled - whether the archives have had the minutes to learn which peers have which pages. Until then, a search
   * across archives may miss pages, but must not show too many.
   */
  async judge(step: string, subjects: readonly Subject[], isSettled = true): Promise<void> {
    this.#step = step;
    const running = NAMES.filter((name) => name !== "A" || this.#relations.isSourceUp);
    for (const at of running) {
      for (const reader of READERS) await this.#asReader(at, reader, subjects, isSettled);
      for (const caller of running)
        if (this.#relations.areInContact(caller, at)) await this.#asPeer(at, caller, subjects);
    }
    for (const one of subjects) await this.#judgeVolumes(one);
  }

  /** No holder consents to a deletion, so each keeps all that it has copied. */
  async #judgeVolumes(one: Subject): Promise<void> {
    for (const holder of HOLDERS)
      for (const file of KNOWN_FILES) {
        const isStored = await this.#archives[holder].stores(one.files[file]);
        this.compare(one, `the volume of ${holder}`, file, one.table.stores(holder, file), isStored);
      }
  }

  async #asReader(at: Name, reader: Reader, subjects: readonly Subject[], isSettled: boolean): Promise<void> {
    const { node } = this.#archives[at];
    await using client = nodeClient(node.url, { ca: node.caPem });
    const headers = reader === "staff" ? { authorization: `Bearer ${node.token}` } : {};
    const ask: Ask = async (path) => {
      const { status, text } = await client.call(path, { headers });
      return bodyOf(path, status, text);
    };
    const search = async (scope: string) => {
      const hits: Hit[] = [];
      for (const word of WORDS) {
        const body = await ask(`/api/v1/search?q=${word}&limit=100&collapse=none&timeout_ms=10000${scope}`);
        hits.push(...(body === "" ? [] : (JSON.parse(body) as { hits: Hit[] }).hits));
      }
      return hits;
    };
    const [local, federated] = [await search("&scope=local"), await search("")];

    for (const one of subjects) {
      const { table, collection, host, pages } = one;
      const compare = (what: string, expected: Verdict, isSeen: boolean) =>
        this.compare(one, `${reader} at ${at}`, what, expected, isSeen);
      const lines = await ask(`/${collection}/cdx?url=${host}/*`);
      for (const page of PAGES) {
        const { url, timestamp, mark } = pages[page];
        const reads = table.reads(at, reader, page);
        const finds = Math.min(table.finds(at, reader, page), isSettled ? YES : Math.max(reads, EITHER));
        compare(`cdx ${page}`, reads, lines.includes(timestamp));
        compare(`replay ${page}`, reads, (await ask(`/${collection}/${timestamp}id_/${url}`)).includes(mark));
        compare(`local search ${page}`, reads, lists(local, one, page));
        compare(`federated search ${page}`, finds, lists(federated, one, page));
        if (page === "target") compare("memento", finds, (await ask(`/memento/${timestamp}id_/${url}`)).includes(mark));
      }
      await this.#download(at, reader, one, ask);
    }
  }

  async #download(at: Name, reader: Reader, one: Subject, ask: Ask): Promise<void> {
    for (const file of KNOWN_FILES) {
      const { sha256 } = one.files[file];
      const expected = one.table.downloads(at, reader, file);
      const content = await ask(`/api/v1/collections/${one.collection}/warcs/${sha256}/content`);
      this.compare(one, `${reader} at ${at}`, `download ${file}`, expected, content !== "");
      if (reader === "staff") continue;
      this.compare(
        one,
        `${reader} at ${at}`,
        `blob ${file}`,
        expected,
        (await ask(`${PEER_API}/blob/${sha256}`)) !== "",
      );
    }
  }

  async #asPeer(at: Name, caller: Name, subjects: readonly Subject[]): Promise<void> {
    using client = await sessionOf(this.#archives[caller], this.#archives[at]);
    const ask: Ask = async (path, body) => {
      const { status, bytes } = await client.send(path, body);
      return bodyOf(path, status, bytes.toString());
    };
    const search = async (audience: string) => {
      const hits: Hit[] = [];
      for (const query of WORDS) {
        const body = await ask("/search", { query, size: 100, timeout_ms: 10_000, audience });
        hits.push(...(JSON.parse(body) as { results: Hit[] }).results);
      }
      return hits;
    };
    const hits = { anonymous: await search("public"), staff: await search("member") };

    for (const one of subjects) {
      const { table, collection, pages, files } = one;
      const compare = (what: string, expected: Verdict, isSeen: boolean) =>
        this.compare(one, `peer ${caller} at ${at}`, what, expected, isSeen);
      const index = await ask("/read/index", { collection, audience: "member", key_from: "", key_to: "~", limit: 100 });
      const list = await ask(`/captures?url=${encodeURIComponent(pages.target.url)}&audience=member`);
      for (const page of PAGES) {
        const { url, timestamp, mark } = pages[page];
        const reads = table.readsAsPeer(at, caller, "staff", page);
        compare(
          `public search ${page}`,
          table.readsAsPeer(at, caller, "anonymous", page),
          lists(hits.anonymous, one, page),
        );
        compare(`search ${page}`, reads, lists(hits.staff, one, page));
        compare(`index ${page}`, reads, index.includes(timestamp));
        if (url !== pages.target.url) continue;
        compare(`captures ${page}`, reads, list.includes(timestamp));
        compare(`capture ${page}`, reads, (await ask(`/captures/${collection}/${timestamp}id_/${url}`)).includes(mark));
      }
      for (const file of KNOWN_FILES)
        compare(
          `blob ${file}`,
          table.downloadsAsPeer(at, caller, file),
          (await ask(`/blob/${files[file].sha256}`)) !== "",
        );
    }
  }
}

const lists = (hits: readonly Hit[], { pages }: Subject, page: Page): boolean =>
  hits.some(({ url, timestamp }) => url === pages[page].url && timestamp === pages[page].timestamp);
