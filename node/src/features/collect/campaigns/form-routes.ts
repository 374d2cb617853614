/** `/campaigns/new` creates a campaign, and `/campaigns/settings` changes one. Their forms can carry a list of seeds. */

import type { FastifyReply, FastifyRequest } from "fastify";
import Type from "typebox";
import type { Caller } from "../../../archive/caller.ts";
import { CommandSchema, CreationSchema, newEntry, SEED_LIST_BYTES } from "../../../model/crawls/campaign-requests.ts";
import type { CampaignStatus } from "../../../protocol/campaign-status.ts";
import { addMultipartForms } from "../../../web/requests/multipart-forms.ts";
import { keepOthersChanges } from "../../../web/requests/others-changes.ts";
import { formRoute, pageRoute } from "../../../web/requests/page-routes.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { shownOwner } from "../../../web/ui/entries.ts";
import type { FormValues } from "../../../web/ui/form-controls.ts";
import { CAMPAIGN_PATHS, campaignPath } from "../../../web/ui/paths.ts";
import { filled, type TypedValues } from "../../../web/ui/typed-values.ts";
import { callsOf } from "../../calls.ts";
import { REVIEW } from "../../curate/change-previews/pages.ts";
import { sendReview } from "../../curate/change-previews/send-review.ts";
import type { Routes } from "../../member-routes.ts";
import { gapsOf } from "../coverage/downloads.ts";
import { CRAWLING, linesOf } from "../crawls/options.ts";
import type { SeedChange } from "./campaign-service.ts";
import { INVITE_PREFIX } from "./forms.ts";
import type { FeatureNeeds } from "./needs.ts";
import { newCampaignPage } from "./new-forms.ts";
import { CAMPAIGN_OPERATIONS } from "./operations.ts";
import { mayChange, visibleCampaign } from "./permissions.ts";
import { type SettingsPage, settingsPage } from "./settings-page.ts";
import { formOf, reasonOf } from "./shown.ts";
import {
  checked,
  fieldsOf,
  optionValues,
  ownTermValues,
  seedsOf,
  typedOptions,
  typedOwnTerms,
} from "./typed-fields.ts";

const { call, previewCall } = callsOf(CAMPAIGN_OPERATIONS);

const SETTINGS_PATH = "/campaigns/settings";
/** The role is checked before the body is read into memory. */
const SENDING = { ...CRAWLING, isCheckedFirst: true };
/** With room for the other fields. */
const bodyLimit = SEED_LIST_BYTES + 1024 ** 2;

const QUESTIONS = { leave: "leave", delete: "remove" } as const;

const Named = Type.Object({
  name: Type.String({ maxLength: 63 }),
  /** Fills in the form for single sites. */
  sites: Type.Optional(Type.String({ maxLength: 255 })),
});

export const campaignFormRoutes: Routes<FeatureNeeds> = async (app, options) => {
  const { campaigns, callerOf, access } = options;
  const defaults = optionValues({ ...newEntry("", ""), networks: "public" });
  addMultipartForms(app);

  const showNew = async (reply: FastifyReply, values: FormValues, refusal?: string) => {
    const form = { ...(await formOf(options, reply.request)), values, refusal };
    const collections = access.allWritable(callerOf(reply.request)).map(({ name }) => name);
    return sendPage(reply, (language) => newCampaignPage(form, collections, language));
  };

  const showSettings = async (
    reply: FastifyReply,
    name: string,
    { values: typed = {}, ...outcome }: Partial<Pick<SettingsPage, "values" | "refusal" | "result">>,
  ) => {
    const caller = callerOf(reply.request);
    const status = visibleCampaign(options, name, caller);
    const saved = savedValues(options, status);
    // A form does not send its unticked boxes.
    const values = typed["action"] === "edit" || typed["action"] === "terms" ? typed : { ...saved, ...typed };
    const readOnly = whyReadOnly(options, status, caller);
    const page = { ...(await formOf(options, reply.request)), ...outcome, status, saved, values, readOnly };
    return sendPage(reply, (language) => settingsPage(page, language));
  };

  app.get(CAMPAIGN_PATHS.create, pageRoute(CRAWLING), (_request, reply) => showNew(reply, defaults));

  app.post(CAMPAIGN_PATHS.draft, { ...formRoute(SENDING), bodyLimit }, (request, reply) => {
    const fields = fieldsOf(request.body);
    const seeds = "coverage" in fields ? gapsOf(options.coverage, callerOf(request), fields) : fields["seeds"];
    return showNew(reply, { ...defaults, seeds });
  });

  app.post(CAMPAIGN_PATHS.create, { ...formRoute(SENDING), bodyLimit }, async (request, reply) => {
    const fields = fieldsOf(request.body);
    try {
      const wanted = { creation: typedCreation(fields), seeds: await seedsOf(request.body) };
      const { name, ...result } = await call(options, request, "campaign-create", wanted);
      if (result.skipped === 0) return await reply.redirect(campaignPath(name), 303);
      return await showSettings(reply, name, { result });
    } catch (error) {
      return showNew(reply.code(400), fields, reasonOf(error, request));
    }
  });

  app.get(SETTINGS_PATH, pageRoute(CRAWLING, { querystring: Named }), ({ query: { name, sites } }, reply) =>
    showSettings(reply, name, { values: { sites } }),
  );

  app.post(`${SETTINGS_PATH}${REVIEW}`, formRoute(SENDING, { querystring: Named }), async (request, reply) => {
    const { name } = request.query;
    const fields = fieldsOf(request.body);
    const { action } = fields;
    const isEnding = action === "leave" || action === "delete";
    try {
      const effects = await (isEnding
        ? previewCall(options, request, `campaign-${action}`, { name })
        : previewCall(options, request, "campaign-change", { name, command: typedCommand(fields) }));
      const question = isEnding ? QUESTIONS[action] : "change";
      return await sendReview(reply, { effects, question, subject: name, back: campaignPath(name) });
    } catch (error) {
      return showSettings(reply.code(400), name, { refusal: reasonOf(error, request) });
    }
  });

  app.post(SETTINGS_PATH, { ...formRoute(SENDING, { querystring: Named }), bodyLimit }, async (request, reply) => {
    const { name } = request.query;
    if ("opened" in fieldsOf(request.body))
      keepOthersChanges(request.body, savedValues(options, visibleCampaign(options, name, callerOf(request))));
    const fields = fieldsOf(request.body);
    try {
      const result = await change(options, request, name);
      if (result !== undefined) return await showSettings(reply, name, { result });
    } catch (error) {
      return showSettings(reply.code(400), name, { values: fields, refusal: reasonOf(error, request) });
    }
    return reply.redirect(campaigns.service.get(name) ? campaignPath(name) : CAMPAIGN_PATHS.list, 303);
  });
};

function savedValues({ campaigns }: FeatureNeeds, status: CampaignStatus) {
  const entry = campaigns.entryOf(status.name);
  return status.role === "owner" && entry ? optionValues(entry) : ownTermValues(status.ownTerms ?? {});
}

function whyReadOnly(options: FeatureNeeds, status: CampaignStatus, caller: Caller): SettingsPage["readOnly"] {
  const owner = shownOwner(status.managedBy, options.owner);
  if (owner !== "user") return owner === "operator" ? "inKubernetes" : "inFile";
  return mayChange(options, status, caller) ? undefined : "restricted";
}

function typedCreation(fields: TypedValues) {
  const boxes = Object.keys(fields).filter((name) => name.startsWith(INVITE_PREFIX));
  const invite = boxes.map((name) => name.slice(INVITE_PREFIX.length));
  const [name, collection] = [filled(fields["name"]), filled(fields["collection"])];
  return checked(CreationSchema, { ...typedOptions(fields), name, collection, invite });
}

/** @returns what happened to the seeds, if the form was about them */
async function change(options: FeatureNeeds, request: FastifyRequest, name: string): Promise<SeedChange | undefined> {
  const fields = fieldsOf(request.body);
  const { action } = fields;
  if (action === "add-seeds" || action === "remove-seeds") {
    const seeds = await seedsOf(request.body);
    return call(options, request, `campaign-${action}`, { name, seeds });
  }
  if (action === "edit") {
    const typed = typedOptions(fields, options.campaigns.entryOf(name));
    await call(options, request, "campaign-set", { name, options: typed });
  } else if (action === "terms") {
    await call(options, request, "campaign-set-terms", { name, terms: typedOwnTerms(fields) });
  } else if (action === "leave" || action === "delete") {
    await call(options, request, `campaign-${action}`, { name });
  } else {
    await call(options, request, "campaign-change", { name, command: typedCommand(fields) });
  }
  return undefined;
}

function typedCommand({ action, peer, assignee, sites = "" }: TypedValues) {
  const chosen = filled(action === "assign" ? assignee : peer);
  return checked(CommandSchema, {
    action: action === "assign" && chosen === undefined ? "unassign" : action,
    peers: chosen === undefined ? [] : [chosen],
    sites: linesOf(sites),
  });
}
