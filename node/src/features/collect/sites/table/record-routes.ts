/** The routes to which the form of one site posts. */

import Type from "typebox";
import { typedHost } from "../../../../model/input/typed-host.ts";
import { contributorIn } from "../../../../web/requests/declarations.ts";
import { invalidField, refusalOf } from "../../../../web/requests/entry-forms.ts";
import { keepOthersChanges } from "../../../../web/requests/others-changes.ts";
import { formRoute } from "../../../../web/requests/page-routes.ts";
import { HttpProblem } from "../../../../web/responses/problem.ts";
import { CollectionName } from "../../../../web/responses/schemas.ts";
import { callsOf } from "../../../calls.ts";
import { REVIEW } from "../../../curate/change-previews/pages.ts";
import { sendReview } from "../../../curate/change-previews/send-review.ts";
import { onPrimary } from "../../../member-routes.ts";
import { SITE_OPERATIONS } from "../../../read/site-list/operations.ts";
import { NOTES_PATH, notesPath } from "../../../read/site-list/paths.ts";
import type { FeatureNeeds } from "../needs.ts";
import { SITE_RECORD_OPERATIONS } from "../records/operations.ts";
import { COLUMNS, patchOf, siteUrlOf } from "./cells.ts";
import { tablePath } from "./paths.ts";

import { recordAt, sendForm, storedValuesOf } from "./send-record.ts";

const { call, previewCall } = callsOf({ ...SITE_OPERATIONS, ...SITE_RECORD_OPERATIONS });

const Address = Type.String({ minLength: 1, maxLength: 2048 });
/**
 * The form that edits one site. This schema does not limit the length of the edited texts. The operation that saves them does,
 * so that the user gets the form back with a message and keeps what they have typed.
 */
const Form = Type.Object({
  ...Object.fromEntries([...COLUMNS, "step"].map((name) => [name, Type.Optional(Type.String())])),
  collection: CollectionName,
  host: Address,
  path: Type.Optional(Address),
  state: Type.Optional(Type.String()),
  trial: Type.Optional(Type.String()),
  do: Type.Optional(Type.Enum(["save", "reset"])),
});

const WRITING = contributorIn("body.collection");

export const siteFormRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  app.post(`${NOTES_PATH}${REVIEW}`, formRoute(WRITING, { body: Form }), async (request, reply) => {
    const { collection, host } = request.body;
    const effects = await previewCall(options, request, "site-reset", { collection, host });
    return sendReview(reply, { effects, question: "change", subject: host, back: notesPath(collection) });
  });

  app.post(NOTES_PATH, formRoute(WRITING, { body: Form }), async (request, reply) => {
    const { collection, host, path = "", do: action, state } = request.body;
    const record = recordAt(options, collection, typedHost(host) + path);
    if (typeof record === "string") throw invalidField("sites", "/host", record);
    const shown = options.siteRecords.shownTo(options.callerOf(request), record);
    const stored = storedValuesOf(options, shown);
    // Saving would add it again, and without its trial.
    if (state !== undefined && state !== stored.state && stored.state === "not listed")
      throw new HttpProblem("form-conflict", "the site has been removed, or its address has been changed");
    if (action !== "reset" && stored.state !== "not listed") keepOthersChanges(request.body, stored);
    const { trial, ...typed }: Readonly<Record<string, string>> = request.body;
    const refusal = await refusalOf(request, async () => {
      if (action === "reset") return call(options, request, "site-reset", { collection, host });
      const patch = patchOf(typed, stored, siteUrlOf(record));
      if (typeof patch === "string") throw invalidField("sites", "", patch);
      return call(options, request, "site-record-change", {
        collection,
        sites: [{ address: record.host + path, ...patch }],
        trial: trial !== undefined,
      });
    });
    if (refusal !== undefined)
      return sendForm(options, reply.code(400), record, { ...typed, ...(trial && { trial }) }, refusal);
    return reply.redirect(tablePath(collection, { done: 1 }), 303);
  });
});
