/**
 * Identifies the caller of a request from its `Authorization` header or browser session. The result is cached for the
 * lifetime of the request.
 */

import { isIP } from "node:net";
import type { FastifyRequest } from "fastify";
import { ANONYMOUS, type Caller, type ClientAddress, type PeerCaller, type TokenCaller } from "../../archive/caller.ts";
import { FEDERATION_PATH } from "../../contract/identity/federation-url.ts";
import { READER_PROTOCOL_HEADER } from "../../model/replicas/member-api.ts";
import { COPY_ACCESS_HEADER } from "../../protocol/sync-messages.ts";
import type { Session } from "../login/logins.ts";
import { isConfidential, isFromOwnPage } from "../login/session-cookie.ts";
import { HttpProblem } from "../responses/problem.ts";
import { isInnerRequest } from "../tunnels/inner-requests.ts";
import { clientAddressOf } from "./client-address.ts";
import { isLocalHost } from "./site-request.ts";

/** Clients of WASAPI services call it `Token`. */
const BEARER = /^(?:Bearer|Token) +([A-Za-z0-9._~+/-]+=*)$/i;
const SESSION = /^ASFP +([A-Za-z0-9_.-]{1,1024})$/i;

/** @throws {HttpProblem} `auth-required` if a token is sent and is invalid */
export type CallerOf = (request: FastifyRequest) => Caller;

/** Callers that were authenticated by other means than `Authorization`. */
export type RecognisedCallers = WeakMap<FastifyRequest, Caller>;

/** Records a peer that a certificate or a signature has identified. */
export function recognisePeer(known: RecognisedCallers, request: FastifyRequest, peer: PeerCaller): void {
  known.set(request, withPolicyCopy(peer, request.headers[COPY_ACCESS_HEADER]));
}

export interface Credentials {
  /** The holder of this token; `undefined` if it is not a token of this archive. */
  readonly holderOf: (offered: string) => TokenCaller | undefined;
  /** The peer that owns this session token; `undefined` if the token is invalid or the peer is no longer admitted. */
  readonly peerOf: (sessionToken: string, connection: FastifyRequest["raw"]["socket"]) => PeerCaller | undefined;
  /** The browser session of a request. Absent if logins are not supported. */
  readonly sessionOf?: (request: FastifyRequest) => Session | undefined;
}

declare module "fastify" {
  interface FastifyContextConfig {
    /**
     * The route accepts forms from the archive's pages. `checked`: `forms.ts` compares the form's token with the
     * session's. `login`: the form itself contains the credentials.
     */
    readonly form?: "checked" | "login";
  }
}

/** Header in which scripts of the archive's pages send the session's CSRF token. */
export const FORM_TOKEN_HEADER = "archive-form-token";
const SAFE_METHODS: ReadonlySet<string> = new Set(["GET", "HEAD", "OPTIONS"]);

/** @param known - callers that are already identified, by request */
export function createAuthentication(credentials: Credentials, known: RecognisedCallers = new WeakMap()): CallerOf {
  return (request) => {
    const cached = known.get(request);
    if (cached !== undefined) return withinAdmission(cached, request);
    const caller = identify(request, credentials);
    known.set(request, caller);
    if (caller.kind !== "anonymous") identifiedBy.set(request, { caller, credentials });
    return withinAdmission(caller, request);
  };
}

const routesAt = (...paths: string[]) => paths.map((path) => `${FEDERATION_PATH}${path}`);
const GUEST_ROUTES = routesAt("/campaigns/", "/documents/", "/blob/:hash", "/handshake");
/** The routes decide which collections a member gets. It learns nothing about other peers, and starts no work here. */
const MEMBER_ROUTES = routesAt(
  ...["/handshake", "/control", "/calls/", "/relay/", "/documents/", "/groups/"],
  ...["/search", "/profile", "/captures", "/read/"],
  ...["/mirrors/", "/collections", "/sync", "/blob", "/copies", "/audit"],
);

/** @throws {HttpProblem} `trust-too-low`: after a 401 the peer would only repeat the handshake */
function withinAdmission(caller: Caller, { method, routeOptions: { url = "" } }: FastifyRequest): Caller {
  if (caller.kind !== "peer" || (caller.isGuest !== true && caller.shares === undefined)) return caller;
  const { shares, ...asGuest } = caller;
  const isAmong = (routes: readonly string[]) => routes.some((path) => url.startsWith(path));
  if (caller.isGuest === true && isAmong(GUEST_ROUTES)) return asGuest;
  const isProbe = method === "HEAD" && url === `${FEDERATION_PATH}/peers`;
  if (shares !== undefined && (isProbe || isAmong(MEMBER_ROUTES))) return caller;
  const members = { required: "trusted", have: "proven" };
  const detail = shares === undefined ? "for campaigns: ask to be added" : "as a member of a group: ask to be approved";
  throw new HttpProblem("trust-too-low", `your node is admitted only ${detail}`, { members });
}

const identifiedBy = new WeakMap<FastifyRequest, { readonly caller: Caller; readonly credentials: Credentials }>();

/**
 * Identifies the caller again, while a response is running.
 *
 * @returns `undefined` if its token is no longer valid
 */
export function currentCaller(request: FastifyRequest, callerOf: CallerOf): Caller | undefined {
  const first = callerOf(request);
  const identified = identifiedBy.get(request);
  if (identified?.caller !== first) return first;
  try {
    return identify(request, identified.credentials);
  } catch {
    // A transfer may outlast a peer's session. The connections of a peer that is no longer admitted are closed.
    return first.kind === "peer" ? first : undefined;
  }
}

function identify(request: FastifyRequest, { holderOf, peerOf, sessionOf }: Credentials): Caller {
  const { headers, raw } = request;
  const header = headers.authorization;
  if (header === undefined) return callerOfSession(request, sessionOf?.(request));
  const session = SESSION.exec(header)?.[1];
  if (session !== undefined) {
    const peer = peerOf(session, raw.socket);
    if (peer === undefined) throw new HttpProblem("auth-required", "the session has ended: handshake again");
    return withPolicyCopy(peer, headers[COPY_ACCESS_HEADER]);
  }
  const offered = BEARER.exec(header)?.[1];
  const holder = offered === undefined ? undefined : holderOf(offered);
  if (holder !== undefined) return holder;
  throw new HttpProblem("auth-required", "the token is not valid for this node, or has expired");
}

/** An unknown access level counts as public. */
function withPolicyCopy(peer: PeerCaller, access: string | string[] | undefined): PeerCaller {
  if (access === undefined) return peer;
  return { ...peer, policyCopy: access === "Federation" || access === "Private" ? "restricted" : "public" };
}

/**
 * Browsers also send cookies with requests from other pages, such as archived pages on a subdomain of the same domain.
 * Those pages could display or execute the response, even though they cannot read it. So the login counts only for
 * top-level navigations.
 */
function isCrossSiteSubresource({ method, headers }: FastifyRequest): boolean {
  const site = headers["sec-fetch-site"];
  const isOther = site === "cross-site" || site === "same-site";
  return SAFE_METHODS.has(method) && isOther && headers["sec-fetch-dest"] !== "document";
}

/**
 * Returns the reader's IP address, for reading rooms. Any website can make browsers in a reading room send requests,
 * and may read the responses, so a request counts only if no other website can have caused it. Requests forwarded by a
 * read replica come from the replica's address.
 *
 * @returns `undefined` if the request does not count
 */
function addressOf(request: FastifyRequest): ClientAddress | undefined {
  const { headers } = request;
  if (isInnerRequest(request)) return undefined;
  const isForeign = headers.origin !== undefined && !isFromOwnPage(request);
  if (isForeign || isCrossSiteSubresource(request) || headers[READER_PROTOCOL_HEADER] !== undefined) return undefined;
  return isConfidential(request) || isRequestedByIpAddress(request) ? clientAddressOf(request) : undefined;
}

/**
 * Over plain HTTP, a website can point its own name at this archive (DNS rebinding), and browsers then treat the
 * archive as part of that website. That is impossible with an IP address in `Host`, unless a proxy put it there.
 */
function isRequestedByIpAddress({ headers }: FastifyRequest): boolean {
  const { host = "", "x-forwarded-for": forwarded } = headers;
  const hostname = host.replace(/:\d+$/, "").replace(/^\[(.*)\]$/, "$1");
  return forwarded === undefined && (isLocalHost(host) || isIP(hostname) !== 0);
}

/** @throws {HttpProblem} `cross-site` for a modifying request from another website */
function callerOfSession(request: FastifyRequest, session: Session | undefined): Caller {
  if (session === undefined) return { kind: "anonymous", ...addressOf(request) };
  if (isCrossSiteSubresource(request)) return ANONYMOUS;
  const { name, identity, grants, tokenId, groupIds, formToken } = session;
  const caller: TokenCaller = { kind: "token", name, identity, grants, tokenId, groupIds, ...addressOf(request) };
  if (SAFE_METHODS.has(request.method) || request.routeOptions.config?.form === "login") return caller;
  if (!isFromOwnPage(request)) throw new HttpProblem("cross-site", "another website sent this request");
  const isChecked = request.routeOptions.config?.form === "checked";
  if (!isChecked && request.headers[FORM_TOKEN_HEADER] !== formToken) {
    throw new HttpProblem("cross-site", "the page that sent this is outdated: reload it");
  }
  return caller;
}
