/** The requests for lists and statuses. Every response is checked before it is used. */
import Value from "typebox/value";
import { cleanName } from "../../../contract/identity/peer-name.ts";
import {
  type GroupNotice,
  GroupNoticeSchema,
  groupNoticeFlaw,
  LIST_LIMITS,
  listFlaw,
} from "../../../protocol/group-list.ts";
import {
  GROUP_EXCHANGE,
  type ListQuery,
  type ListResponse,
  ListResponseSchema,
  type MembershipsResponse,
  MembershipsResponseSchema,
  type StatusResponse,
  StatusResponseSchema,
} from "../../../protocol/group-messages.ts";
import { documentCalls, pathOf, routeOf } from "../../documents/document-calls.ts";
import type { PeerLinks } from "../../peers/peer-links.ts";
import { GroupError } from "../errors.ts";
import type { ReceivedList } from "../interfaces.ts";

/** Room for the notice, and for JSON that is not in its canonical form. */
const LIST = routeOf(GROUP_EXCHANGE.listPath, ListResponseSchema, 3 * LIST_LIMITS.bytes);
const MEMBERSHIPS = routeOf(GROUP_EXCHANGE.membershipsPath, MembershipsResponseSchema, 16 * 1024);
const STATUS = routeOf(GROUP_EXCHANGE.statusPath, StatusResponseSchema, GROUP_EXCHANGE.statusBytes);

const invalid = (reason: string) => new GroupError("INVALID_RESPONSE", { reason });

/** All resolve to `undefined` if the peer has no such group for this archive, and throw `PeerError` or `GroupError`. */
export interface GroupCalls {
  readonly list: (peer: string, query: ListQuery, signal: AbortSignal) => Promise<ListResponse | undefined>;
  readonly memberships: (peer: string, signal: AbortSignal) => Promise<MembershipsResponse | undefined>;
  /** Asks a member that refuses this archive's handshake. */
  readonly notice: (peer: string, id: string, signal: AbortSignal) => Promise<GroupNotice | undefined>;
  readonly status: (
    peer: string,
    id: string,
    maxBytes: number,
    signal: AbortSignal,
  ) => Promise<StatusResponse | undefined>;
}

export function groupCalls(links: Pick<PeerLinks, "json" | "withoutSession">): GroupCalls {
  const get = documentCalls(links, invalid);
  return {
    list: async (peer, query, signal) => {
      const response = await get(peer, LIST, query, signal);
      const flaw = response && flawOf(response, query);
      if (flaw !== undefined) throw invalid(`the list is invalid, because ${flaw}`);
      return response;
    },
    memberships: (peer, signal) =>
      get(peer, MEMBERSHIPS, {}, signal).catch((error: unknown) => {
        // The call is optional, and other programs may decline it with any status.
        if (error instanceof GroupError) return undefined;
        throw error;
      }),
    notice: async (peer, id, signal) => {
      const limits = { maxBytes: LIST_LIMITS.bytes, signal };
      const body = await links.withoutSession(peer, pathOf(GROUP_EXCHANGE.noticePath, { id }), limits);
      return Value.Check(GroupNoticeSchema, body) && groupNoticeFlaw(body, Date.now()) === undefined ? body : undefined;
    },
    status: async (peer, id, maxBytes, signal) => {
      const response = await get(peer, { ...STATUS, maxBytes }, { id }, signal);
      if (response === undefined) return undefined;
      // Unknown members would be kept in memory and in a file.
      const { tag, status } = Value.Clean(StatusResponseSchema, response) as StatusResponse;
      const { site: claimed, ...rest } = status;
      const site = cleanName(claimed)?.slice(0, claimed?.length);
      return { tag, status: { ...rest, ...(site && { site }) } };
    },
  };
}

function flawOf({ signed, notice }: ListResponse, { id, name }: ListQuery): string | undefined {
  const head = signed?.list ?? notice?.notice;
  if (head === undefined) return undefined;
  if (id === undefined ? head.name !== name : head.id !== id) return "it is of another group";
  return signed ? listFlaw(signed, Date.now()) : notice && groupNoticeFlaw(notice, Date.now());
}

export function receivedIn({ signed, notice, returning }: ListResponse = {}): ReceivedList | undefined {
  return signed ? { signed, ...(returning && { returning }) } : notice && { notice };
}
