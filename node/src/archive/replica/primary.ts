/** Fetches the journal and files from the archive's primary. */

import { Readable } from "node:stream";
import { json } from "node:stream/consumers";
import {
  type IndexSnapshot,
  JOURNAL_DAMAGED_HEADER,
  JOURNAL_END_HEADER,
  JOURNAL_WAIT_SECONDS,
  MEMBER_PATHS,
  type MemberCredentials,
  PRIMARY_TERM_HEADER,
  type SnapshotResponse,
} from "../../model/replicas/member-api.ts";
import { PeerError } from "../../platform/outgoing/errors.ts";
import type { MemberConnection, MemberResponse } from "../../platform/outgoing/member-connection.ts";
import type { JournalPage, JournalPosition } from "../archive.ts";
import type { FileContent } from "../ingest/ingest-lines.ts";
import type { SharedPlace } from "../locations/in-place/shared-places.ts";
import { StorageError } from "../storage/errors.ts";

interface RequestedPosition extends JournalPosition {
  /** After a promotion, a position that the primary lacks is expected, and no sign that it lost files. */
  readonly isProbe?: boolean;
}

export interface MemberPage extends JournalPage {
  /** Set if the member regards itself as the primary. */
  readonly primaryTerm?: number;
}

export interface Primary {
  /**
   * Lines after a position. Empty if nothing new arrived while the primary waited.
   *
   * @param waits - whether the primary waits for new lines
   * @returns `undefined` if the journal up to the position is not a prefix of the primary's
   * @throws {PeerError} it cannot be reached, or refuses
   */
  page(after: RequestedPosition, waits: boolean, signal: AbortSignal): Promise<MemberPage | undefined>;
  /** @returns `undefined` when no collection holds the file any more @throws as `page` */
  file(hash: string, signal: AbortSignal): Promise<FileContent | undefined>;
}

interface PlacesResponse {
  /** By hash. */
  readonly places: Readonly<Record<string, readonly SharedPlace[]>>;
  /** The files of which the primary has its own copy. */
  readonly copied: readonly string[];
}

export interface PlaceSource {
  /** @throws {PeerError} */
  places(hashes: readonly string[], signal: AbortSignal): Promise<PlacesResponse>;
}

export interface SnapshotSource {
  /** @param unusable - id of a snapshot that is missing or damaged in the bucket @throws {PeerError} */
  snapshot(unusable: string | undefined, signal: AbortSignal): Promise<SnapshotResponse>;
}

export interface DeletionSource {
  /** Whether a deletion may still remove the file's object from the bucket. @throws {PeerError} */
  mayBeDeleting(hash: string, signal: AbortSignal): Promise<boolean>;
}

export interface TextRemoval {
  /** See `MEMBER_PATHS.text`. @returns whether the text is gone @throws {PeerError} */
  removeText(journalBytes: number, signal: AbortSignal): Promise<boolean>;
}

export function createPrimary(
  connection: Pick<MemberConnection, "request">,
  credentials: MemberCredentials,
): Primary & SnapshotSource & PlaceSource & DeletionSource & TextRemoval {
  const ask = async (path: string, signal: AbortSignal, method = "GET"): Promise<MemberResponse> => {
    return connection.request({ method, path, headers: await credentials() }, signal);
  };
  return {
    page: async (after, waits, signal) => {
      const wait = waits ? JOURNAL_WAIT_SECONDS : 0;
      const probe = after.isProbe === true ? "&probe=true" : "";
      const response = await ask(
        `${MEMBER_PATHS.journal}?bytes=${after.bytes}&mark=${after.mark}&wait=${wait}${probe}`,
        signal,
      );
      const lines = Buffer.concat(await response.body.toArray({ signal }));
      if (response.status === 204) return { lines, end: after.bytes };
      if (response.status === 410) return undefined;
      if (response.headers[JOURNAL_DAMAGED_HEADER] !== undefined)
        throw new StorageError("JOURNAL_DAMAGED", { reason: "at the other member" });
      if (response.status !== 200) throw refusal(response.status, "its journal");
      return pageOf(lines, response);
    },
    file: async (hash, signal) => {
      const response = await ask(`${MEMBER_PATHS.files}/${hash}?places=true`, signal);
      const isPlaces =
        response.status === 200 && String(response.headers["content-type"]).startsWith("application/json");
      if (isPlaces) return (await json(response.body)) as FileContent;
      if (response.status === 200) return response.body;
      await response.body.dump();
      if (response.status === 404) return undefined;
      throw refusal(response.status, `file ${hash}`);
    },
    places: async (hashes, signal) => {
      const headers = { ...(await credentials()), "content-type": "application/json" };
      const sent = Readable.from([Buffer.from(JSON.stringify({ hashes }))], { objectMode: false });
      const { status, body } = await connection.request(
        { method: "POST", path: MEMBER_PATHS.places, headers, body: sent },
        signal,
      );
      if (status === 200) return (await json(body)) as PlacesResponse;
      await body.dump();
      throw refusal(status, "the places of files");
    },
    mayBeDeleting: async (hash, signal) => {
      const { status, body } = await ask(`${MEMBER_PATHS.deletions}/${hash}`, signal);
      if (status === 200) return ((await json(body)) as { mayArrive: boolean }).mayArrive;
      await body.dump();
      throw refusal(status, "its running deletions");
    },
    removeText: async (journalBytes, signal) => {
      const { status, body } = await ask(`${MEMBER_PATHS.text}?bytes=${journalBytes}`, signal, "DELETE");
      await body.dump();
      if (status !== 202 && status !== 204) throw refusal(status, "the removal of text");
      return status === 204;
    },
    snapshot: async (unusable, signal) => {
      const query = unusable === undefined ? "" : `?unusable=${encodeURIComponent(unusable)}`;
      const { status, body } = await ask(`${MEMBER_PATHS.snapshot}${query}`, signal, "POST");
      const text = Buffer.concat(await body.toArray({ signal })).toString();
      if (status === 200) return { state: "available", snapshot: JSON.parse(text) as IndexSnapshot };
      if (status === 202) return { state: "pending", message: (JSON.parse(text) as { message: string }).message };
      if ([204, 404, 405].includes(status)) return { state: "unneeded" };
      throw refusal(status, "an index snapshot");
    },
  };
}

function pageOf(lines: Buffer, { headers }: MemberResponse): MemberPage {
  const term = headers[PRIMARY_TERM_HEADER];
  return { lines, end: Number(headers[JOURNAL_END_HEADER]), ...(term !== undefined && { primaryTerm: Number(term) }) };
}

function refusal(status: number, what: string): Error {
  return new PeerError("BAD_ANSWER", { reason: `HTTP ${status} for ${what}` });
}
