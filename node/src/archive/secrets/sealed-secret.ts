/** The encrypted form in which a secret is stored, sent to other members and backed up. */
import Type, { type Static } from "typebox";

export const SealedSecretSchema = Type.Object({
  kind: Type.String({ maxLength: 63 }),
  id: Type.String({ maxLength: 256 }),
  /** Epoch milliseconds. It grows with each change, even if the clock goes back. */
  changedMs: Type.Integer({ minimum: 0 }),
  /** Absent after a removal, which is recorded so that no other copy brings the secret back. */
  sealed: Type.Optional(Type.String()),
  /** When a user entered it, in epoch milliseconds. */
  savedMs: Type.Optional(Type.Number()),
  /** The site no longer accepts it. */
  isRefused: Type.Optional(Type.Boolean()),
});
export type SealedSecret = Readonly<Static<typeof SealedSecretSchema>>;
