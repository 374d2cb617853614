/** The one state of a collection, which pages, commands, conditions and notifications present. */
import Type from "typebox";
import { stateOf, text, type ValueOf } from "../schemas/schema-fields.ts";

export const SafetySchema = Type.Object(
  {
    state: stateOf({
      damaged: "some file has no intact copy",
      orphaned: "its owner is lost",
      "at-risk": "it needs help, for the `cause`",
      unknown: "there is no evidence",
      copying: "it has too few copies, and they are being made",
      "single-copy": "some file has no second copy and no current backup",
      safe: "it has enough verified copies, or a current backup if no copies are wanted",
    }),
    cause: Type.Optional(
      stateOf({
        "takedown-unconfirmed": "a holder has not confirmed a takedown or new rules for an hour",
        unreachable: "an archive that keeps it, or could, does not respond",
        "holder-lost": "no member can replace a lost holder",
        "audits-failed": "a holder fails audits",
        "no-approval": "a member has not approved another",
        "no-space": "there is no room for a copy",
        "too-few-holders": "too few archives can keep it",
        "no-verified-copy": "no archive that counts has a verified copy of some file",
        stalled: "copying makes no progress",
        "adoption-pending": "a member has adopted it, which is not completed, or not confirmed by a holder",
        deleted: "its owner has deleted it, so no copies are expected",
        backup: "it is safe only by a backup",
      }),
    ),
    actor: Type.Optional(
      Type.Object(
        { nodeId: text("Its node id"), name: text("Its name, for display") },
        { description: "The archive that is lost, or whose staff can remove the cause. Absent: the owner can act" },
      ),
    ),
  },
  { description: "The state of the collection" },
);
export type Safety = ValueOf<typeof SafetySchema>;
export type SafetyState = Safety["state"];
export type SafetyCause = NonNullable<Safety["cause"]>;
export type Actor = NonNullable<Safety["actor"]>;
