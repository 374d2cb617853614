/** Which rules the holders of one of this archive's collections have confirmed, as pages, commands and the API show it. */
import Type, { type Static } from "typebox";
import { NodeIdSchema } from "../../contract/documents/documents.ts";
import { SHORTAGES } from "../../contract/reports/federation-reports.ts";
import { CONSENT_KINDS } from "../../contract/settings/mirrors.ts";

const kinds = (description: string) => Type.Array(Type.Enum(CONSENT_KINDS), { description });
const version = (description: string) => Type.Optional(Type.Integer({ description }));

const HolderSchema = Type.Object({
  nodeId: NodeIdSchema,
  name: Type.String(),
  role: Type.Enum(["custodian", "holder", "index-only", "removed", "not-admitted"], {
    description: "`removed`: it has removed its mirror, and keeps the files",
  }),
  state: Type.Enum(["confirmed", "closed", "not-confirmed"], {
    description: "What it has reported: that it applies the current rules, that it shows nothing, or neither",
  }),
  confirmedVersion: version("The last version of the rules that it has confirmed"),
  enforcesRules: Type.Boolean({ description: "If not, a rule that hides captures closes its mirror" }),
  pending: kinds("Changes that wait for its consent"),
  declined: kinds("Changes that it has declined"),
  shortage: Type.Optional(
    Type.Enum(SHORTAGES, { description: "It has stopped copying, because its quota is reached or its volume is full" }),
  ),
});
export type CollectionHolder = Static<typeof HolderSchema>;

const CustodyNeedSchema = Type.Object(
  {
    files: Type.Integer(),
    isCut: Type.Boolean({ description: "Not all files were checked, so there may be more" }),
    examples: Type.Array(Type.Object({ hash: Type.String(), filename: Type.Optional(Type.String()) })),
  },
  { description: "The files with hidden captures, which only custodians can copy" },
);
export type CustodyNeed = Static<typeof CustodyNeedSchema>;

export const CollectionHoldersSchema = Type.Object({
  rulesVersion: version("When the rules or withdrawals last changed, in epoch milliseconds"),
  holders: Type.Array(HolderSchema),
  needCustodian: CustodyNeedSchema,
});
export type CollectionHolders = Static<typeof CollectionHoldersSchema>;

export const ADMISSION_PROBLEMS = {
  untrusted: "a holder of a restricted collection must be a trusted peer",
  unsupported: "this peer has not announced that it can enforce all rules; ask its administrator to upgrade",
  "not-listed": "the collection limits its holders, or has too many; change its list of holders first",
  restoring: "the collection is being restored from its mirrors; try again afterwards",
} as const;
export type AdmissionProblem = keyof typeof ADMISSION_PROBLEMS;
