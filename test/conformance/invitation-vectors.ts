/** Test vectors for the text of an invitation. */
import {
  formatInvitation,
  type Invitation,
  type InvitationTextProblem,
  parseInvitation,
} from "../../node/src/contract/identity/invitation.ts";

/** What a reader makes of `text`. */
export type InvitationVector = { readonly name: string; readonly text: string } & (
  | { readonly invitation: Invitation }
  | { readonly problem: InvitationTextProblem }
);

export function invitationVectors(nodeId: string): readonly InvitationVector[] {
  const minimal = {
    node_id: nodeId,
    name: "B",
    addresses: [],
    secret: "AAECAwQFBgcICQoLDA0ODw",
    expires_at: 1_800_000_000_000,
  };
  const text = formatInvitation({
    ...minimal,
    name: "Bibliothèque B",
    addresses: ["https://b.example.org/api/v1/federation"],
    collections: ["news"],
  });
  const texts = {
    "as issued": text,
    "without an address": formatInvitation(minimal),
    "quoted in a mail": `> “${text.replace(/.{64}/g, "$&\r\n> ")}”\r\n`,
    "cut off": text.slice(0, 100),
    "with a wrong character": text.replace(".ey", ".ex"),
    "without its beginning": text.slice(20),
  };
  return Object.entries(texts).map(([name, one]) => ({ name, text: one, ...parseInvitation(one) }));
}
