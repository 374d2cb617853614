/** The operation that lists what waits for a decision. Each choice names the operation that carries it out. */

import Type from "typebox";
import { text } from "../../../contract/schemas/schema-fields.ts";
import { operationsWith } from "../../../operations/operation.ts";
import { listingOf } from "../../../web/ui/details.ts";
import { html, type Part, plainText } from "../../../web/ui/html.ts";
import type { FeatureNeeds } from "./needs.ts";

const operation = operationsWith<FeatureNeeds>();

const ChoiceSchema = Type.Object({
  name: text("Such as `accept`"),
  label: text("The text of its button"),
  operation: text("The operation that carries it out"),
  input: Type.Record(Type.String(), Type.Unknown(), { description: "The input of that operation" }),
});

const DecisionSchema = Type.Object({
  id: text("Changes when the effect of a choice does"),
  kind: text("Kinds are never renamed, and releases add new ones"),
  subject: text("What it concerns, such as a member or a collection"),
  path: text("The page of the subject"),
  happened: text("What has happened"),
  follows: text("What the choices do, or what applies until one is made"),
  details: Type.Array(Type.String(), { description: "Exactly what would change, as lines of text" }),
  takesNote: Type.Boolean({ description: "Whether a comment can be added to the input, as `note`" }),
  choices: Type.Array(ChoiceSchema),
});

const textOf = (part: Part): string => plainText(html`${part}`);

export const DECISION_OPERATIONS = {
  "decision-list": operation.readOnly({
    summary: "What waits for a decision",
    description: "To decide, call the operation of a choice with its input.",
    output: Type.Object({
      decisions: Type.Array(DecisionSchema),
      failures: Type.Array(Type.Object({ source: Type.String(), message: Type.String() }), {
        description: "Parts of the archive that could not be read. Their decisions are missing",
      }),
    }),
    run: async (needs) => {
      const { decisions, failures } = await needs.readDecisions();
      return {
        decisions: decisions.map(({ id, kind, subject, path, happened, follows, details = [], note, choices }) => ({
          ...{ id, kind, subject, path, happened: textOf(happened), follows: textOf(follows) },
          details: details.map(listingOf).flatMap(({ line, items }) => [line, ...items].map(textOf)),
          takesNote: note !== undefined,
          choices: choices.map(({ name, label, operation, input }) => ({ name, label, operation, input })),
        })),
        failures,
      };
    },
    http: "GET /api/v1/decisions",
  }),
};
