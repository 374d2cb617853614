/** The text of an invitation: `asfp-invite1.PAYLOAD.CHECKSUM`, where the payload is JSON in base64url. */
import { hash, randomBytes } from "node:crypto";
import Type, { type Static } from "typebox";
import Value from "typebox/value";
import { canonicalJson } from "../cryptography/canonical-json.ts";
import { NodeIdSchema } from "../documents/documents.ts";
import { NAME } from "../settings/fields.ts";

export const INVITATION_LIMITS = {
  /** Of pasted text, with whatever surrounds the invitation. */
  textChars: 32_768,
  addresses: 8,
  collections: 8,
  offers: 16,
  titleChars: 63,
  defaultLifetimeMs: 7 * 86_400_000,
  maxLifetimeMs: 90 * 86_400_000,
} as const;

/** One line without control characters, and without those that change the direction of text. */
const INVITATION_LINE = "^[^\\u0000-\\u001f\\u007f-\\u009f\\u2028-\\u202e\\u2066-\\u2069]*$";
const Title = Type.String({ maxLength: INVITATION_LIMITS.titleChars, pattern: INVITATION_LINE });

/** What an archive says about itself in its invitations. Readers ignore members that they do not know. */
const InviterSchema = Type.Object({
  node_id: NodeIdSchema,
  name: Type.String({ maxLength: 100, pattern: INVITATION_LINE }),
  /** As in the `endpoints` of a peer, in the order in which they are tried. Empty if it has no incoming port. */
  addresses: Type.Array(Type.String({ maxLength: 2048, pattern: "^https://[!-~]+$" }), {
    maxItems: INVITATION_LIMITS.addresses,
  }),
  /** The titles of the first collections that it shares with trusted peers. For display only. */
  collections: Type.Optional(Type.Array(Title, { maxItems: INVITATION_LIMITS.collections })),
  /** How many further ones it shares. */
  more_collections: Type.Optional(Type.Integer({ minimum: 1 })),
});
export type Inviter = Static<typeof InviterSchema>;

/** A collection that the inviter asks the invitee to mirror. */
export const InvitationOfferSchema = Type.Object({
  name: Type.String({ maxLength: 63, pattern: INVITATION_LINE }),
  /** Whether it is restricted, so that the invitee becomes a custodian. */
  dark: Type.Boolean(),
});
export type InvitationOffer = Static<typeof InvitationOfferSchema>;

const TitledOfferSchema = Type.Object({ ...InvitationOfferSchema.properties, title: Type.Optional(Title) });
export type TitledOffer = Static<typeof TitledOfferSchema>;

/** 128 random bits in base64url. */
export const InvitationSecretSchema = Type.String({ pattern: "^[A-Za-z0-9_-]{22}$" });

export const InvitationSchema = Type.Object({
  ...InviterSchema.properties,
  offers: Type.Optional(Type.Array(TitledOfferSchema, { maxItems: INVITATION_LIMITS.offers })),
  /** It is for joining this group. `name` is the founder's name for it. */
  group: Type.Optional(Type.Object({ id: Type.String({ pattern: "^[0-9a-f]{32}$" }), name: Type.String(NAME) })),
  secret: InvitationSecretSchema,
  /** Epoch milliseconds. For display only: the inviter decides whether it has expired. */
  expires_at: Type.Integer({ minimum: 0, maximum: 253_402_300_799_000 }),
});
export type Invitation = Static<typeof InvitationSchema>;

export type InvitationTextProblem = "NotAnInvitation" | "CutOff" | "Mistyped" | "OtherVersion";

/** They never quote the text, because it contains the secret. */
export const INVITATION_TEXT_PROBLEMS: Readonly<Record<InvitationTextProblem, string>> = {
  NotAnInvitation: "this is not an invitation, or its beginning is cut off; copy the whole line from asfp-invite",
  CutOff: "the invitation is incomplete, because its end is cut off; copy the whole line",
  Mistyped: "the invitation is mistyped or damaged, because its checksum does not match; copy it again",
  OtherVersion: "the invitation has a format that this version cannot read; upgrade this archive",
};

const PREFIX = "asfp-invite";
const VERSION = "1";
const CHECKSUM_CHARS = 8;
/** What mail programs and chats insert: line breaks, quotation marks, invisible characters. */
const INSERTED = /[\s>|"'`=\\\u00ad\u200b-\u200f\u2018-\u201f\u2060]/g;
const PARTS = /asfp-invite(\d{0,4})(\.?)([^.]*)\.?([0-9A-Za-z]{0,8})/i;

export function newInvitationSecret(): string {
  return randomBytes(16).toString("base64url");
}

/** The SHA-256 of the secret. It identifies the invitation, and is all that the inviter stores of the secret. */
export function invitationId(secret: string): string {
  return hash("sha256", secret);
}

export function formatInvitation(invitation: Invitation): string {
  const payload = Buffer.from(canonicalJson(invitation)).toString("base64url");
  return `${PREFIX}${VERSION}.${payload}.${checksumOf(VERSION, payload)}`;
}

/** Finds the invitation in pasted text. */
export function parseInvitation(
  text: string,
): { readonly invitation: Invitation } | { readonly problem: InvitationTextProblem } {
  const parts = PARTS.exec(text.slice(0, INVITATION_LIMITS.textChars).replace(INSERTED, ""));
  if (parts === null) return { problem: "NotAnInvitation" };
  const [, version = "", dot = "", payload = "", checksum = ""] = parts;
  if (dot === "" && payload !== "") return { problem: "Mistyped" };
  if (checksum.length < CHECKSUM_CHARS) return { problem: "CutOff" };
  if (checksum.toLowerCase() !== checksumOf(version, payload)) return { problem: "Mistyped" };
  const invitation = version === VERSION ? decoded(payload) : undefined;
  return Value.Check(InvitationSchema, invitation) ? { invitation } : { problem: "OtherVersion" };
}

function checksumOf(version: string, payload: string): string {
  return hash("sha256", `${PREFIX}${version}.${payload}`).slice(0, CHECKSUM_CHARS);
}

function decoded(payload: string): unknown {
  try {
    return JSON.parse(Buffer.from(payload, "base64url").toString());
  } catch {
    return undefined;
  }
}
