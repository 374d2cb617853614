/** Rules for the inviter. Only the last one needs an invitation, and it uses it up. */
import { newInvitationSecret } from "../../node/src/contract/identity/invitation.ts";
import { INVITATION_PROTOCOL } from "../../node/src/protocol/invitation-messages.ts";
import { type ScriptedResponse, type SecondRoundChange, scriptedPeer } from "../testkit/federation/scripted-peer.ts";
import { must, mustBeProblem, NotApplicable, type Rule, Visit } from "./rule.ts";

/** Runs a first round, and sends the secret in place of the second. */
export async function presentSecret(
  visit: Visit,
  secret: string,
  change?: SecondRoundChange,
): Promise<ScriptedResponse> {
  const { connection, first, answer } = await visit.meet();
  if (!answer.features.includes(INVITATION_PROTOCOL.feature)) throw new NotApplicable("the node issues no invitations");
  const round = visit.peer.secondRound(first, answer, connection, change);
  return connection.post(INVITATION_PROTOCOL.path, { round, secret });
}

function mustAnswer({ status, body }: ScriptedResponse, to: string, expected: string, trusted: boolean): void {
  must(status === 200, `${to} is answered with ${status} instead of 200`);
  must(body["status"] === expected, `${to} has the status ${String(body["status"])} instead of ${expected}`);
  must(body["trusted"] === trusted, `\`trusted\` is not ${trusted} for ${to}`);
}

export const INVITATION_RULES: readonly Rule[] = [
  {
    id: "invitation-unknown",
    says: "A secret that the node did not issue gains no trust",
    check: async ({ subject, wait }) => {
      await using peer = await scriptedPeer();
      const response = await presentSecret(new Visit(subject, peer, wait), newInvitationSecret());
      mustAnswer(response, "an invented secret", "unknown", false);
    },
  },
  {
    id: "invitation-proof",
    says: "A secret is not looked at unless the caller proves its key on this connection",
    check: async (visit) => {
      const change = { meeting: { channel: Buffer.alloc(32, 1) } };
      mustBeProblem(await presentSecret(visit, newInvitationSecret(), change), [401]);
    },
  },
  {
    id: "invitation-form",
    says: "A request with a malformed secret is refused",
    check: async (visit) => mustBeProblem(await presentSecret(visit, "short"), [400]),
  },
  {
    id: "invitation-once",
    says: "An invitation makes one node trusted. That node may present it again, and others are told that it is used",
    check: async ({ subject, wait }) => {
      const { invitationSecret: secret } = subject;
      if (secret === undefined) throw new NotApplicable("it needs --invitation");
      await using first = await scriptedPeer();
      await using second = await scriptedPeer();
      const invitee = new Visit(subject, first, wait);
      mustAnswer(await presentSecret(invitee, secret), "the first use", "accepted", true);
      must((await invitee.session()).token !== undefined, "the invitee gets no session");
      mustAnswer(await presentSecret(invitee, secret), "the repetition", "accepted", true);
      mustAnswer(await presentSecret(new Visit(subject, second, wait), secret), "another node", "used", false);
    },
  },
];
