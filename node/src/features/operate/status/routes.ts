/** `/state`: the status of the archive, and everything that needs action. */

import { ADMINISTRATION } from "../../../web/requests/declarations.ts";
import { languageOf } from "../../../web/requests/language.ts";
import { formRoute, pageRoute } from "../../../web/requests/page-routes.ts";
import { perform } from "../../../web/requests/perform.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { allListed } from "../../collect/campaigns/listed.ts";
import { readMirrors } from "../../federate/mirrors/status-items.ts";
import { onPrimary } from "../../member-routes.ts";
import { BACKUP_OPERATIONS } from "../backups/operations.ts";
import { otherProblems } from "../decisions/decision-list.ts";
import { STATE_TEXTS } from "./archive-state.ts";
import type { FeatureNeeds } from "./needs.ts";
import { BACKUP_PATH, DRILL_PATH, statePage } from "./pages.ts";
import { readDamage, readFederationState } from "./read-state.ts";

export const statePageRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  app.get(
    "/state",
    pageRoute({ ...ADMINISTRATION, card: { texts: STATE_TEXTS, section: "monitoring", position: 10 } }),
    async (request, reply) => {
      const signal = requestSignal(request);
      const state = await readFederationState(options);
      const [all, waiting, mirrors, damage, campaigns] = await Promise.all([
        options.problems.read(languageOf(request)),
        options.readDecisions(request),
        readMirrors(options, signal),
        readDamage(options, state, signal),
        allListed(options.campaigns, "ofOtherPages"),
      ]);
      const decisions = waiting.decisions.filter(({ isAboutDamage }) => isAboutDamage !== true);
      const problems = otherProblems(all, { ...waiting, decisions });
      const backupActions = options.drills && {
        isBackingUp: options.backups?.progress().running !== undefined,
        isDrilling: options.drills.progress.isRunning,
        formToken: request.formToken,
      };
      return sendPage(reply, (language) =>
        statePage(
          { ...state, problems, mirrors, damage, campaigns, backupActions, decisions: waiting.decisions.length },
          language,
        ),
      );
    },
  );

  app.post(BACKUP_PATH, formRoute(ADMINISTRATION), async (request, reply) => {
    await perform(options, request, BACKUP_OPERATIONS["backup-start"], {});
    return reply.redirect("/state#drill", 303);
  });

  app.post(DRILL_PATH, formRoute(ADMINISTRATION), async (request, reply) => {
    await perform(options, request, BACKUP_OPERATIONS["backup-drill"], {});
    return reply.redirect("/state#drill", 303);
  });
});
