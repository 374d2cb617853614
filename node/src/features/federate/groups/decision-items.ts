/** The tasks of a group that wait for this archive, for the list of decisions. Pure. */
import type { GroupView } from "../../../contract/reports/group-view.ts";
import { html } from "../../../web/ui/html.ts";
import type { Choice, Decision, DecisionQuery } from "../../operate/decisions/decision.ts";
import { GROUP_ACTIONS, type GroupAction } from "./action-forms.ts";
import { groupPath } from "./paths.ts";
import { GROUP_TEXTS, tasksOf } from "./task-items.ts";

/** By the first action of a task. Nobody waits for those without a kind. */
const KINDS: Readonly<Record<GroupAction, string | undefined>> = {
  approve: "member-approval",
  unapprove: "member-approval",
  "remove-member": "member-removal",
  coordinator: "coordinator",
  free: "spare-copy",
  accept: "handover",
  adopt: "adoption",
  "adopt-and-remove": "adoption",
  confirm: "adoption",
  "confirm-and-remove": "adoption",
  yield: "adoption",
  "cancel-handover": undefined,
  stay: undefined,
  remove: undefined,
};

export function groupDecisions(group: GroupView, { language, nameOf }: DecisionQuery): readonly Decision[] {
  const { tasks: t, problems } = GROUP_TEXTS[language];
  const path = groupPath(group.name);
  return tasksOf(group, language).flatMap(({ key, subject, text, hint, code, actions }): Decision | [] => {
    const kind = actions[0] && KINDS[actions[0][0]];
    if (kind === undefined) return [];
    const choices = actions.map(([name, label]): Choice => {
      const { operation, input, question } = GROUP_ACTIONS[name];
      return { name, label, operation, question, input: input(group.name, key), isDestructive: question === "remove" };
    });
    const member = choices[0]?.input["member"];
    return {
      ...{ kind, path, choices },
      ...(typeof member === "string" ? { member, subject } : { subject: nameOf(key) }),
      happened: html`${problems.subject(group.name)}: ${text}`,
      // Only the first of several new members has the hint.
      follows: hint ?? t.approvalHint,
      replaces: (one) => one.code === code && one.path === path && html`${one.cause}`.text === text.text,
    };
  });
}
