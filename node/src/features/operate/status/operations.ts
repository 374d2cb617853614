/** The operations on the status of the archive. */

import Type from "typebox";
import { operationsWith } from "../../../operations/operation.ts";
import { LASTING_CODES } from "../../../platform/lifecycle/lasting-warnings.ts";
import { html, type Part, plainText } from "../../../web/ui/html.ts";
import { byCause } from "./cause-items.ts";
import type { FeatureNeeds } from "./needs.ts";
import { StatusSchema } from "./schemas.ts";

const operation = operationsWith<FeatureNeeds>();

const textOf = (part: Part): string => plainText(html`${part}`);

export const STATUS_OPERATIONS = {
  status: operation.readOnly({
    summary: "The size and the problems of the archive",
    output: StatusSchema,
    run: async (needs) => {
      const [problems, totals] = await Promise.all([needs.problems.read("en"), needs.collections.totals()]);
      const { status, peers, textBacklog, fixityCompletedMs } = needs.archiveState();
      const collections = needs.collectionList.all().map(({ name }) => name);
      const sumOf = (field: "files" | "captures" | "bytes"): number =>
        collections.reduce((sum, name) => sum + (totals.get(name)?.[field] ?? 0), 0);
      const leads = new Map(
        byCause(problems).flatMap(({ lead, related }) => related.map((one) => [one, problems.indexOf(lead)])),
      );
      return {
        name: needs.owner.archive,
        nodeId: status.nodeID,
        version: status.version,
        phase: status.phase,
        collections: collections.length,
        files: sumOf("files"),
        captures: sumOf("captures"),
        bytes: sumOf("bytes"),
        textBacklog,
        peers: { total: peers.peers.length, alive: peers.peers.filter(({ state }) => state === "alive").length },
        lastBackupAt: status.backup?.lastSuccess,
        lastDrillAt: status.backup?.drill?.lastSuccess?.time,
        lastFixityAt: fixityCompletedMs === undefined ? undefined : new Date(fixityCompletedMs).toISOString(),
        problems: problems.map((problem) => {
          const { code, severity, subject, state, cause, sharedCause, remedy, command, path } = problem;
          const message = sharedCause ?? [state, textOf(cause)].filter(Boolean).join(": ");
          return {
            code,
            severity,
            subject,
            message,
            remedy: textOf(remedy),
            command,
            alternativeCommand: problem.alternativeCommand,
            path,
            sameCauseAs: leads.get(problem),
          };
        }),
      };
    },
    http: "GET /api/v1/status",
  }),
  "warning-dismiss": operation({
    summary: "End a warning that lasts until an administrator has dealt with it",
    description: "Opens no collection, and changes no key.",
    input: Type.Object({ code: Type.Enum([...LASTING_CODES]) }),
    output: Type.Object({ isDismissed: Type.Boolean({ description: "False if there was no such warning" }) }),
    run: async ({ lastingWarnings }, { code }) => ({ isDismissed: await lastingWarnings.dismiss(code) }),
    audit: ({ code }, { isDismissed }) => (isDismissed ? { action: "dismiss-warning", subject: code } : undefined),
  }),
};
