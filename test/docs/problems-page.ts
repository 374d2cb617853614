/** `docs/reference/problems.md`, from the table of the problems that an archive reports. Pure. */

import { PROBLEM_KINDS } from "../../node/src/contract/admin/archive-problems.ts";
import { catalog } from "../../node/src/web/ui/catalog.ts";
import { code, GENERATED, page, sentence, table } from "./markdown.ts";

export function problemsPage(): string {
  const areas = Map.groupBy(Object.entries(PROBLEM_KINDS), ([, { area }]) => area);
  return page(
    "# Problems",
    GENERATED,
    `The codes of the [problems that an archive reports](../operate/monitoring.md#problems) about itself. An \`error\` means that
something has failed, or that files are at risk. A \`warning\` is less serious. Codes are never
renamed, and releases add new ones. The operator adds \`browser-pod-failing\` to its condition. For failed requests, see
[Errors](errors.md).`,
    ...[...areas].flatMap(([area, kinds]) => [
      `## ${catalog("status").en.areas[area]}`,
      table(
        ["code", "severity", "meaning", "remedy"],
        kinds.map(([name, { severity, summary, remedy }]) => [
          code(name),
          severity,
          sentence(summary.charAt(0).toUpperCase() + summary.slice(1)),
          remedy,
        ]),
      ),
    ]),
  );
}
