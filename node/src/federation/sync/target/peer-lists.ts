/** Fetches a peer's collections and their changes. All responses are validated. */
import type { Static, TSchema } from "typebox";
import Value from "typebox/value";
import type { RevisitTarget } from "../../../archive/services/file-selection.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import { COPY_SOURCES, type SourcesResponse, SourcesResponseSchema } from "../../../protocol/copy-sources.ts";
import {
  FILE_SELECTION,
  OriginalsResponseSchema,
  type SelectRequest,
  SelectResponseSchema,
} from "../../../protocol/file-selection.ts";
import { RECONCILE_LIMITS, RECONCILE_TYPE } from "../../../protocol/reconcile-message.ts";
import {
  type Change,
  ChangeSchema,
  type ChangesResponse,
  ChangesResponseSchema,
  type CollectionAccess,
  type CollectionsResponse,
  CollectionsResponseSchema,
  SYNC_LIMITS,
  WithdrawnChangeSchema,
} from "../../../protocol/sync-messages.ts";
import type { PeerCalls } from "../../peers/peer-calls.ts";
import { SyncError, statusError } from "../errors.ts";
import type { FileSource } from "../mirrors/mirror-source.ts";
import { MAX_WANTED } from "../wanted/calls.ts";

/** Cache lifetime of a peer's collection list. The targets of one peer run at about the same time and share it. */
const COLLECTIONS_AGE_MS = 2_000;
const LIST_MS = 30_000;
/** The peer reads the captures of each file. */
const SEARCH_MS = 120_000;
const CURSOR_CHARS = 256;
/** Page limit for one list, because a peer could generate an endless one. */
const MAX_PAGES = MAX_WANTED / SYNC_LIMITS.items;
/** Status codes that mean the peer does not support the endpoint. */
const UNSUPPORTED: ReadonlySet<number> = new Set([404, 405, 415, 501]);

/** `undefined` for a peer that supports only the original protocol, which has no list API. */
export type PeerCollections = ReadonlyMap<string, CollectionAccess> | undefined;

interface Offered {
  readonly collections: PeerCollections;
  readonly restricted: ReadonlySet<string>;
  readonly namesSources: boolean;
}

interface Selection {
  readonly selected: ReadonlySet<string>;
  /** They have hidden captures, and are selected only for a custodian. */
  readonly restricted: ReadonlySet<string>;
}

export class PeerLists {
  readonly #calls: PeerCalls;
  readonly #monotonicMs: () => number;
  readonly #lifetime: AbortSignal;
  readonly #collections = new Map<string, { readonly askedMs: number; readonly answer: Promise<Offered> }>();

  /** @param lifetime - aborts the requests that several targets share */
  constructor(calls: PeerCalls, monotonicMs: () => number, lifetime: AbortSignal) {
    this.#calls = calls;
    this.#lifetime = lifetime;
    this.#monotonicMs = monotonicMs;
  }

  /** @throws {SyncError} `REFUSED`, `PEER_BUSY`, `UNEXPECTED_STATUS`, `BAD_LIST`; what the calls throw */
  async collections(peer: string): Promise<PeerCollections> {
    return (await this.offered(peer)).collections;
  }

  /** Also names the collections that restrictions withhold. @throws as `collections` */
  offered(peer: string): Promise<Offered> {
    const known = this.#collections.get(peer);
    const nowMs = this.#monotonicMs();
    if (known !== undefined && nowMs - known.askedMs < COLLECTIONS_AGE_MS) return known.answer;
    // Several targets may wait for the response, so the request must not be aborted with any one of them.
    const answer = this.#fetchCollections(peer);
    this.#collections.set(peer, { askedMs: nowMs, answer });
    return answer;
  }

  /**
   * Reads a page of changes.
   *
   * @returns `undefined` if the peer no longer accepts `cursor`
   * @throws {SyncError} as `collections`; what the calls throw; the signal's reason
   */
  async changes(
    peer: string,
    collection: string,
    cursor: string | undefined,
    signal: AbortSignal,
  ): Promise<ChangesResponse | undefined> {
    const query = new URLSearchParams({ collection, limit: String(SYNC_LIMITS.items) });
    if (cursor !== undefined) query.set("since", cursor);
    const { status, headers, body } = await this.#calls.json(
      peer,
      { method: "GET", path: `/sync/changes?${query.toString()}` },
      { maxBytes: SYNC_LIMITS.pageBytes, signal: anySignal([signal, AbortSignal.timeout(LIST_MS)]) },
    );
    if (status === 410) return undefined;
    if (status !== 200) throw statusError(status, headers["retry-after"]);
    if (!Value.Check(ChangesResponseSchema, body)) throw badList(ChangesResponseSchema, body);
    const have = body.items.filter(({ op }) => op === "have");
    const bad = have.find((item) => !Value.Check(ChangeSchema, item));
    if (bad !== undefined) throw badList(ChangeSchema, bad);
    const { epoch, next, more, partial = false } = body;
    const withdrawn = body.items.filter((item) => Value.Check(WithdrawnChangeSchema, item)).map(({ hash }) => hash);
    return { epoch, next, more, partial, withdrawn, items: have as readonly object[] as readonly Change[] };
  }

  /**
   * Reads the whole list of a collection, page by page.
   *
   * @throws {SyncError} as `collections`, and `BAD_LIST` when the list was rebuilt in the meantime; what the calls
   * throw; the signal's reason
   */
  async *pages(peer: string, collection: string, signal: AbortSignal): AsyncGenerator<readonly Change[], void> {
    let cursor: string | undefined;
    for (let pages = 0; pages < MAX_PAGES; pages += 1) {
      const page = await this.changes(peer, collection, cursor, signal);
      if (page === undefined) throw new SyncError("BAD_LIST", { reason: "it was rebuilt while being read" });
      yield page.items;
      if (!page.more || page.next === cursor) return;
      cursor = page.next;
    }
  }

  /**
   * Sends one reconciliation message. The response includes the cursor from which the peer's change feed covers
   * everything that the reconciliation does not.
   *
   * @returns `undefined` if the peer does not support reconciliation
   * @throws {SyncError} as `collections`; what the calls throw; the signal's reason
   */
  async reconcile(
    peer: string,
    collection: string,
    message: Uint8Array,
    signal: AbortSignal,
  ): Promise<{ readonly message: Uint8Array; readonly cursor: string } | undefined> {
    const path = `/sync/reconcile?${new URLSearchParams({ collection }).toString()}`;
    const headers = { "content-type": RECONCILE_TYPE };
    const limit = anySignal([signal, AbortSignal.timeout(LIST_MS)]);
    const response = await this.#calls.stream(peer, { method: "POST", path, headers, body: message }, limit);
    const reply = await bytesOf(response.body, RECONCILE_LIMITS.messageBytes);
    if (UNSUPPORTED.has(response.status)) return undefined;
    if (response.status !== 200) throw statusError(response.status, response.headers["retry-after"]);
    const cursor = response.headers["asfp-cursor"];
    if (cursor === undefined || cursor.length > CURSOR_CHARS) {
      throw new SyncError("BAD_LIST", { reason: "the reconciliation response has no valid cursor" });
    }
    return { message: reply, cursor };
  }

  /**
   * Those of the files that have captures within the limits.
   *
   * @throws {SyncError} as `collections`; what the calls throw; the signal's reason
   */
  async select(peer: string, request: SelectRequest, signal: AbortSignal): Promise<Selection> {
    const selected = new Set<string>();
    const restricted = new Set<string>();
    for (let at = 0; at < request.hashes.length; at += FILE_SELECTION.items) {
      const body = { ...request, hashes: request.hashes.slice(at, at + FILE_SELECTION.items) };
      const found = await this.#ask(peer, { path: FILE_SELECTION.selectPath, body }, SelectResponseSchema, signal);
      for (const hash of found.hashes) selected.add(hash);
      for (const hash of found.restricted ?? []) restricted.add(hash);
    }
    return { selected, restricted };
  }

  /**
   * For each target of a revisit, the peer's file that has it.
   *
   * @param revisits - at most `FILE_SELECTION.items`
   * @throws as `select`
   */
  async originals(
    { peer, collection }: FileSource,
    revisits: readonly RevisitTarget[],
    signal: AbortSignal,
  ): Promise<readonly (string | undefined)[]> {
    const call = { path: FILE_SELECTION.originalsPath, body: { collection, revisits } };
    const { files } = await this.#ask(peer, call, OriginalsResponseSchema, signal);
    return revisits.map((_target, at) => files[at] ?? undefined);
  }

  /** The archives that first had the files. @throws as `select` */
  async sources(
    peer: string,
    collection: string,
    hashes: readonly string[],
    signal: AbortSignal,
  ): Promise<SourcesResponse> {
    const found: SourcesResponse = { sources: [], withheld: [] };
    for (let at = 0; at < hashes.length; at += COPY_SOURCES.files) {
      const body = { collection, hashes: hashes.slice(at, at + COPY_SOURCES.files) };
      const call = { path: COPY_SOURCES.sourcesPath, body };
      const { sources, withheld } = await this.#ask(peer, call, SourcesResponseSchema, signal, SYNC_LIMITS.pageBytes);
      found.sources.push(...sources);
      found.withheld.push(...withheld);
    }
    return found;
  }

  async #ask<S extends TSchema>(
    peer: string,
    call: { readonly path: string; readonly body: object },
    schema: S,
    signal: AbortSignal,
    maxBytes: number = FILE_SELECTION.responseBytes,
  ): Promise<Static<S>> {
    const { status, headers, body } = await this.#calls.json(
      peer,
      { method: "POST", ...call, isSlow: true },
      { maxBytes, signal: anySignal([signal, AbortSignal.timeout(SEARCH_MS)]) },
    );
    if (status !== 200) throw statusError(status, headers["retry-after"]);
    if (!Value.Check(schema, body)) throw badList(schema, body);
    return body;
  }

  async #fetchCollections(peer: string): Promise<Offered> {
    const { status, headers, body } = await this.#calls.json(
      peer,
      { method: "GET", path: "/collections" },
      {
        maxBytes: SYNC_LIMITS.collectionsBytes,
        signal: anySignal([this.#lifetime, AbortSignal.timeout(LIST_MS)]),
      },
    );
    if (status === 404) return { collections: undefined, restricted: new Set(), namesSources: false };
    if (status !== 200) throw statusError(status, headers["retry-after"]);
    if (!Value.Check(CollectionsResponseSchema, body)) throw badList(CollectionsResponseSchema, body);
    const { collections, restricted, names_sources: namesSources = false }: CollectionsResponse = body;
    return {
      collections: new Map(collections.map(({ name, access }) => [name, access])),
      restricted: new Set(restricted),
      namesSources,
    };
  }
}

async function bytesOf(body: AsyncIterable<Uint8Array>, maxBytes: number): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of body) {
    size += chunk.length;
    if (size > maxBytes) throw new SyncError("BAD_LIST", { reason: `a message of more than ${maxBytes} bytes` });
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

function badList(schema: TSchema, body: unknown): SyncError {
  const [first] = Value.Errors(schema, body);
  return new SyncError("BAD_LIST", {
    reason: `${first?.instancePath ?? ""} ${first?.message ?? "no JSON"}`.slice(0, 256),
  });
}
