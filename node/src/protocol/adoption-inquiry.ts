/**
 * A removed owner asks a member which of its collections that member has adopted. They have no session, so both sign, and
 * the names are hashed with a secret that nobody between them has.
 */
import { createECDH, createHmac, type ECDH, type KeyObject, randomBytes } from "node:crypto";
import Type, { type Static } from "typebox";
import Value from "typebox/value";
import { DOMAINS } from "../contract/cryptography/domains.ts";
import { signValue } from "../contract/cryptography/signature.ts";
import { type Delegation, DelegationSchema } from "../contract/identity/delegation.ts";
import { GROUP_LIMITS } from "../contract/settings/groups.ts";
import { GroupIdSchema } from "./group-status.ts";
import { ASFP_LIMITS } from "./limits.ts";
import { ownerStatementFlaw } from "./owner-statement.ts";

export const INQUIRY_BYTES = 128 * 1024;

const Hash = Type.String({ pattern: "^[0-9a-f]{64}$" });
const SignedSchema = Type.Object({
  message: Type.Object({
    id: GroupIdSchema,
    to: Hash,
    version: Type.Integer({ minimum: 0 }),
    delegation: DelegationSchema,
    key: Type.String({ pattern: "^04[0-9a-f]{128}$" }),
    /** Only in a response. */
    adopted: Type.Optional(Type.Array(Hash, { maxItems: GROUP_LIMITS.collections })),
  }),
  sig: Type.String({ maxLength: 128 }),
});
export type SignedInquiry = Static<typeof SignedSchema>;

interface Party {
  /** Of the group. */
  readonly id: string;
  readonly delegation: Delegation;
  readonly serviceKey: KeyObject;
  readonly nowMs: number;
}

interface Received {
  readonly from: string;
  readonly adopted: readonly string[] | undefined;
  readonly hashOf: (collection: string) => string;
}

/** One side of one inquiry. */
export class AdoptionInquiry {
  readonly #party: Party;
  readonly #key: ECDH = createECDH("prime256v1");

  constructor(party: Party, secret: Uint8Array = randomBytes(32)) {
    this.#party = party;
    this.#key.setPrivateKey(secret);
  }

  ask(member: string): SignedInquiry {
    return this.#sign({ to: member });
  }

  /** @returns `undefined` unless the inquiry is valid, and something was adopted from its signer */
  respond(inquiry: unknown, adoptedFrom: (owner: string) => readonly string[]): SignedInquiry | undefined {
    const received = this.#open(inquiry);
    if (received === undefined || received.adopted !== undefined) return undefined;
    const adopted = adoptedFrom(received.from).slice(0, GROUP_LIMITS.collections).map(received.hashOf).toSorted();
    return adopted.length === 0 ? undefined : this.#sign({ to: received.from, adopted });
  }

  /** @returns those of the collections that the member's response names */
  read(response: unknown, member: string, collections: readonly string[]): readonly string[] {
    const received = this.#open(response);
    const adopted = new Set(received?.adopted);
    return received?.from === member ? collections.filter((name) => adopted.has(received.hashOf(name))) : [];
  }

  #sign(content: Pick<SignedInquiry["message"], "to" | "adopted">): SignedInquiry {
    const { id, delegation, serviceKey, nowMs } = this.#party;
    const message = { id, version: nowMs, delegation, key: this.#key.getPublicKey("hex"), ...content };
    return { message, sig: signValue(DOMAINS.adoptionInquiry, message, serviceKey) };
  }

  #open(signed: unknown): Received | undefined {
    if (!Value.Check(SignedSchema, signed)) return undefined;
    const [{ message, sig }, { id, delegation, nowMs }] = [signed, this.#party];
    if (message.id !== id || message.to !== delegation.delegation.node_id) return undefined;
    // An expired service key could sign an earlier version.
    if (message.version < nowMs - ASFP_LIMITS.clockSlackMs) return undefined;
    const from = message.delegation.delegation.node_id;
    const expected = { nowMs, maxBytes: INQUIRY_BYTES, signer: from };
    if (ownerStatementFlaw(DOMAINS.adoptionInquiry, message, sig, expected) !== undefined) return undefined;
    try {
      const secret = this.#key.computeSecret(message.key, "hex");
      return {
        from,
        adopted: message.adopted,
        hashOf: (name) => createHmac("sha256", secret).update(name).digest("hex"),
      };
    } catch {
      // The key is not on the curve.
      return undefined;
    }
  }
}
