/** The commands that check and repair the journal. */
import type { JournalCheck } from "../../archive/journal-fixity/journal-fixity.ts";
import { EXIT_CODES } from "../../contract/config/exit-codes.ts";
import { archiveCommand } from "../archive-command.ts";
import type { Commands } from "../declaration.ts";

export const COMMANDS: Commands = {
  "journal check": archiveCommand({
    description:
      "Compares the journal with its digests and with the catalog's restrictions, and shows damaged lines. Exits with 1 if it finds damage.",
    run: async (_input, { call, show }) => {
      const result = await call("journal-check", {});
      await show(result, journalText(result));
      return journalExitCode(result);
    },
  }),
  "journal repair": archiveCommand({
    description:
      "Repairs the damaged lines of the journal from read replicas and backups, and keeps all others. Exits with 1 if damage is left, and shows it for review.",
    run: async (_input, { call, show }) => {
      const result = await call("journal-repair", {});
      const done = [
        ...result.repaired.map(({ start, source }) => `repaired the line at byte ${start} from ${source}\n`),
        ...result.failures.map((failure) => `a copy could not be read: ${failure}\n`),
      ];
      const step = `no intact copy was found. Review the lines above, then run: archive-node journal accept ${result.damage?.id}`;
      await show(result, done.join("") + journalText(result, step));
      return journalExitCode(result);
    },
  }),
  "journal accept": archiveCommand({
    description:
      "Accepts the damage that `journal repair` has shown under this id. Unreadable lines are dropped, and the catalog's restrictions and files are written to the journal again.",
    operands: ["ID"],
    run: async (input, { call, show }) => {
      const result = await call("journal-accept", input);
      await show(result, `accepted; lines written again from the catalog: ${result.restated}\n${journalText(result)}`);
      return journalExitCode(result);
    },
  }),
};

export const journalExitCode = ({ damage, catalogFaults, lostBytes }: JournalCheck): number =>
  damage === undefined && lostBytes === undefined && catalogFaults === 0 ? EXIT_CODES.ok : EXIT_CODES.damaged;

export function journalText(
  { bytes, unverifiedBytes, catalogFaults, lostBytes, damage }: JournalCheck,
  step = "run: archive-node journal repair",
): string {
  if (damage === undefined && lostBytes !== undefined)
    return `the journal has lost its last ${lostBytes} bytes: stop the node and run archive-node rebuild\n`;
  const ofCatalog =
    catalogFaults === 0
      ? ""
      : `the catalog differs from it in ${catalogFaults} restrictions: stop the node and run archive-node rebuild\n`;
  if (damage === undefined)
    return `no damage found in the journal: ${bytes} bytes, of which ${unverifiedBytes} are unverified\n${ofCatalog}`;
  return [
    `the journal is damaged. Changed lines: ${damage.lineCount}; differences from the catalog: ${damage.differenceCount}`,
    ...damage.lines.map(({ start, text }) => `at byte ${start}: ${text}`),
    ...damage.differences.flatMap(({ journal, catalog }) => [
      `journal: ${journal || "nothing"}`,
      `catalog: ${catalog}`,
    ]),
    ...(damage.hasCatalog
      ? []
      : [
          "the catalog does not know these lines: unless they are repaired, repeat the restrictions that they may have held",
        ]),
    step,
    ofCatalog,
  ].join("\n");
}
