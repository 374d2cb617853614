/**
 * Stateless challenges and session tokens, which a node issues to a peer and gets back later. A MAC proves that the
 * node issued them. Its keys are derived from the service key and the UTC day, so that all replicas of a node share
 * them.
 */

import { createHmac, createSecretKey, hkdfSync, type KeyObject, randomBytes, timingSafeEqual } from "node:crypto";
import { DAY_MS } from "../contract/time-units.ts";
import { ASFP_LIMITS } from "./limits.ts";

const VERSION = 1;
const RANDOM_BYTES = 16;
const MAC_BYTES = 32;
/** Version, day, expiry. */
const HEAD_BYTES = 1 + 4 + 6;
const CHALLENGE_BYTES = HEAD_BYTES + RANDOM_BYTES + MAC_BYTES;
const NODE_ID_BYTES = 32;
const TOKEN_BYTES = HEAD_BYTES + 1 + NODE_ID_BYTES + RANDOM_BYTES + MAC_BYTES;
const BASE64URL = /^[A-Za-z0-9_-]+$/;

type Purpose = "challenge" | "session";

/** What a session may do; one bit each, in this order. */
export const SESSION_SCOPES = ["peers", "blob", "sync", "search"] as const;
export type SessionScope = (typeof SESSION_SCOPES)[number];

export interface ChallengeOf {
  /** The node id that the caller claims. */
  readonly from: string;
  readonly authority: string;
  readonly firstRoundHash: Uint8Array;
}

export interface SessionOf {
  readonly nodeId: string;
  readonly scope: readonly SessionScope[];
}

/** The last key of each purpose. A running download checks its session again and again, and deriving a key is slow. */
const lastKeys = new WeakMap<KeyObject, Partial<Record<Purpose, { readonly day: number; readonly key: KeyObject }>>>();

function dayKey(serviceKey: KeyObject, purpose: Purpose, day: number): KeyObject {
  const known = lastKeys.get(serviceKey);
  const last = known?.[purpose];
  if (last?.day === day) return last.key;
  const secret = serviceKey.export({ type: "pkcs8", format: "der" });
  const key = createSecretKey(
    new Uint8Array(hkdfSync("sha256", secret, "", `asfp-v1/${purpose}-key ${day}`, MAC_BYTES)),
  );
  lastKeys.set(serviceKey, { ...known, [purpose]: { day, key } });
  return key;
}

function headOf(day: number, expiryMs: number): Buffer {
  const head = Buffer.alloc(HEAD_BYTES);
  head.writeUInt8(VERSION, 0);
  head.writeUInt32BE(day, 1);
  head.writeUIntBE(expiryMs, 5, 6);
  return head;
}

/**
 * Reads day and expiry, if the version is ours and the key of that day is still in use: today's key is, and yesterday's
 * until its values have expired.
 */
function readHead(sealed: Buffer, nowMs: number): { readonly day: number; readonly expiryMs: number } | undefined {
  const day = sealed.readUInt32BE(1);
  const today = Math.floor(nowMs / DAY_MS);
  if (sealed.readUInt8(0) !== VERSION || (day !== today && day !== today - 1)) return undefined;
  return { day, expiryMs: sealed.readUIntBE(5, 6) };
}

function decode(text: string, bytes: number): Buffer | undefined {
  if (!BASE64URL.test(text)) return undefined;
  const sealed = Buffer.from(text, "base64url");
  return sealed.length === bytes ? sealed : undefined;
}

/** @param nowMs - epoch milliseconds */
export function sealChallenge(serviceKey: KeyObject, of: ChallengeOf, nowMs: number, random = randomBytes): string {
  const day = Math.floor(nowMs / DAY_MS);
  const shown = Buffer.concat([headOf(day, nowMs + ASFP_LIMITS.challengeLifetimeMs), random(RANDOM_BYTES)]);
  return Buffer.concat([shown, challengeMac(serviceKey, day, shown, of)]).toString("base64url");
}

/** `expired`: it is a challenge of this node for this caller, but too old. */
export function openChallenge(
  serviceKey: KeyObject,
  challenge: string,
  of: ChallengeOf,
  nowMs: number,
): "valid" | "expired" | "foreign" {
  const sealed = decode(challenge, CHALLENGE_BYTES);
  if (sealed === undefined) return "foreign";
  const head = readHead(sealed, nowMs);
  if (head === undefined) return "foreign";
  const shown = sealed.subarray(0, CHALLENGE_BYTES - MAC_BYTES);
  const mac = challengeMac(serviceKey, head.day, shown, of);
  if (!timingSafeEqual(mac, sealed.subarray(CHALLENGE_BYTES - MAC_BYTES))) return "foreign";
  return nowMs < head.expiryMs ? "valid" : "expired";
}

function challengeMac(serviceKey: KeyObject, day: number, shown: Uint8Array, of: ChallengeOf): Buffer {
  return createHmac("sha256", dayKey(serviceKey, "challenge", day))
    .update(shown)
    .update(Buffer.from(of.from, "hex"))
    .update(of.firstRoundHash)
    .update(of.authority, "utf8")
    .digest();
}

/** @param nowMs - epoch milliseconds */
export function sealSession(serviceKey: KeyObject, of: SessionOf, nowMs: number, random = randomBytes): string {
  const day = Math.floor(nowMs / DAY_MS);
  const bits = SESSION_SCOPES.reduce((sum, scope, at) => sum + (of.scope.includes(scope) ? 1 << at : 0), 0);
  const shown = Buffer.concat([
    headOf(day, nowMs + ASFP_LIMITS.sessionLifetimeMs),
    Buffer.of(bits),
    Buffer.from(of.nodeId, "hex"),
    random(RANDOM_BYTES),
  ]);
  return Buffer.concat([shown, sessionMac(serviceKey, day, shown)]).toString("base64url");
}

/** Reads a session token; `undefined` when this node did not issue it, or if it has expired. */
export function openSession(serviceKey: KeyObject, token: string, nowMs: number): SessionOf | undefined {
  const sealed = decode(token, TOKEN_BYTES);
  if (sealed === undefined) return undefined;
  const head = readHead(sealed, nowMs);
  if (head === undefined || nowMs >= head.expiryMs) return undefined;
  const shown = sealed.subarray(0, TOKEN_BYTES - MAC_BYTES);
  const mac = sessionMac(serviceKey, head.day, shown);
  if (!timingSafeEqual(mac, sealed.subarray(TOKEN_BYTES - MAC_BYTES))) return undefined;
  const bits = sealed.readUInt8(HEAD_BYTES);
  const nodeId = sealed.subarray(HEAD_BYTES + 1, HEAD_BYTES + 1 + NODE_ID_BYTES).toString("hex");
  return { nodeId, scope: SESSION_SCOPES.filter((_scope, at) => (bits & (1 << at)) !== 0) };
}

function sessionMac(serviceKey: KeyObject, day: number, shown: Uint8Array): Buffer {
  return createHmac("sha256", dayKey(serviceKey, "session", day))
    .update(shown)
    .digest();
}
