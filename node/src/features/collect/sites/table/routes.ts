/** The staff's pages about sites: the list of collections, and at `/_site/notes` the table of sites or the page of one site. */

import Type from "typebox";
import { contributorIn } from "../../../../web/requests/declarations.ts";
import { invalidField } from "../../../../web/requests/entry-forms.ts";
import { pageRoute } from "../../../../web/requests/page-routes.ts";
import { sendPage } from "../../../../web/responses/send-page.ts";
import { onPrimary } from "../../../member-routes.ts";
import { NOTES_PATH, SITE_REPORT_PATH } from "../../../read/site-list/paths.ts";
import type { FeatureNeeds } from "../needs.ts";
import { ADDRESS_PATH } from "../records/paths.ts";
import { CHANGE_PATH, COMPARISON_PATH, HIDE_PATH, LISTS_PATH, REMOVE_PATH } from "./paths.ts";
import { comparisonOf } from "./run-captures.ts";
import { noComparisonPage } from "./run-items.ts";
import { recordAt, sendForm } from "./send-record.ts";
import { sendTable } from "./send-table.ts";
import { TABLE_TEXTS } from "./state-items.ts";
import { listsPage, NOTICED_ACTIONS } from "./table-page.ts";
import { View } from "./view-fields.ts";

const Address = Type.String({ minLength: 1, maxLength: 2048 });
const Query = Type.Object({
  ...View.properties,
  host: Type.Optional(Address),
  done: Type.Optional(Type.Integer({ minimum: 0 })),
  after: Type.Optional(Type.Enum(NOTICED_ACTIONS)),
});

const ANYWHERE = contributorIn("any-collection");

export const siteTableRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const { access, callerOf } = options;

  const card = {
    texts: TABLE_TEXTS,
    section: "sites",
    position: 10,
    related: [NOTES_PATH, SITE_REPORT_PATH, COMPARISON_PATH, HIDE_PATH, CHANGE_PATH, REMOVE_PATH, ADDRESS_PATH],
  } as const;
  app.get(LISTS_PATH, pageRoute({ ...ANYWHERE, card }), async (request, reply) => {
    const lists = access.allWritable(callerOf(request)).map(({ name: collection }) => {
      const records = options.siteRecords.list(collection);
      const waiting = records.filter((record) => options.siteHistories.statusOf(record).needsPerson);
      return { collection, all: records.length, needPerson: waiting.length };
    });
    lists.sort((one, other) => Number(other.all > 0) - Number(one.all > 0));
    return sendPage(reply, (language) => listsPage(lists, language));
  });

  app.get(
    NOTES_PATH,
    pageRoute(contributorIn("query.collection"), { querystring: Query }),
    async ({ query }, reply) => {
      if (query.host === undefined) return sendTable(options, reply, query, { done: query.done, after: query.after });
      const record = recordAt(options, query.collection, query.host);
      return typeof record === "string"
        ? sendTable(options, reply.code(400), query, { refusal: record })
        : sendForm(options, reply, record);
    },
  );

  const querystring = Type.Object({ collection: View.properties.collection, host: Address });
  app.get(COMPARISON_PATH, pageRoute(contributorIn("query.collection"), { querystring }), async (request, reply) => {
    const record = recordAt(options, request.query.collection, request.query.host);
    if (typeof record === "string") throw invalidField("sites", "/host", record);
    const path = await comparisonOf(options, request, record);
    if (path !== undefined) return reply.redirect(path, 303);
    return sendPage(reply.code(404), (language) => noComparisonPage(record, language));
  });
});
