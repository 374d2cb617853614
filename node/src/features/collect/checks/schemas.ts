/** The input and the results of the operations that check pages. */
import Type from "typebox";
import { REPLAY_MODES } from "../../../contract/config/replay-mode.ts";
import { STEP_VERDICTS } from "../../../contract/reports/step-texts.ts";
import { optionalText } from "../../../contract/schemas/schema-fields.ts";

const Timestamp = Type.String({ pattern: "^\\d{14}$", description: "When it was captured, 14 digits" });

export const PageSchema = Type.Object({
  collection: Type.String({ description: "Name of the collection" }),
  url: Type.String({ minLength: 1, maxLength: 8192, description: "Address of the page" }),
  timestamp: Timestamp,
});

const Resource = {
  url: Type.String({ description: "Address of the resource" }),
  status: Type.Optional(Type.Integer({ description: "The recorded status, if its capture is an error or empty" })),
};
const Missing = Type.Object({
  ...Resource,
  namedBy: Type.String({ description: "The page, style or frame that references it" }),
  isRequested: Type.Optional(Type.Boolean({ description: "It was requested when the page ran in a browser" })),
  method: optionalText("Of that request, unless it is `GET` or `HEAD`"),
});
const Outcome = Type.Object({
  kind: Type.Enum(["waiting", "found", "not-found"]),
  heldBy: optionalText("Id of the archive that had it. Absent: the live site"),
  timestamp: Type.Optional(Timestamp),
  reason: optionalText("Why it was not found"),
});

export const StepVerdictsSchema = Type.Array(Type.Enum([...STEP_VERDICTS]), {
  description:
    "For each step that its crawl has for the page. `lacks`: it requests something that is not archived. " +
    "`fails`: it cannot be performed in the archive. `unmatched`: nor could it during the crawl",
});

export const CheckResultSchema = Type.Object({
  found: Type.Object({
    ...Type.Omit(PageSchema, ["collection"]).properties,
    resources: Type.Integer({ minimum: 0, description: "How many were looked up" }),
    missing: Type.Array(Missing),
    substituted: Type.Array(Type.Object({ ...Resource, shown: Type.Omit(PageSchema, ["collection"]) }), {
      description: "Those that are shown from another capture than the nearest one of their address",
    }),
    isCut: Type.Boolean({ description: "The page references more resources than were looked up" }),
  }),
  comparison: Type.Optional(
    Type.Object({
      mode: Type.Optional(Type.Enum([...REPLAY_MODES], { description: "Absent: it was not opened in a browser" })),
      difference: Type.Optional(
        Type.Object(
          { picture: Type.Optional(Type.Number()), text: Type.Number() },
          { description: "From what the crawl saw. 0: none, 1: completely different" },
        ),
      ),
      steps: Type.Optional(StepVerdictsSchema),
      trouble: optionalText("Why the page could not be compared"),
      comparedAt: Type.String({ description: "RFC 3339" }),
    }),
  ),
  fetch: Type.Optional(
    Type.Object(
      {
        resources: Type.Array(Type.Object({ ...Missing.properties, outcome: Outcome })),
        error: optionalText("Why it ended early"),
      },
      { description: "The last fetch of missing resources, if it was recent" },
    ),
  ),
});
