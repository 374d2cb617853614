/** `archive-node withdrawn` and `request`: the pages that are withdrawn, and the withdrawals that peers ask for. */

import { archiveCommand, changing, listing } from "../archive-command.ts";
import { warn } from "../command-io.ts";
import type { Command, Commands } from "../declaration.ts";
import { given } from "../option-values.ts";
import { columnsOf, tableOf } from "../table.ts";
import { otherFileWarnings } from "./other-files.ts";

export const COMMANDS: Commands = {
  "withdrawn list": archiveCommand({
    description: "Lists the pages that are withdrawn from a collection.",
    operands: ["COLLECTION"],
    run: listing("withdrawn-page-list", columnsOf("id", "address", "from", "to", "reason")),
  }),
  "withdrawn related": archiveCommand({
    description:
      "Lists other addresses that may belong to a page, such as its images. Its withdrawal does not cover them.",
    operands: ["COLLECTION", "ADDRESS"],
    options: { "--count-revisits": "Also count all revisits that would lose their content, however long that takes." },
    run: async ({ collection, address, countRevisits }, { call, show }) => {
      const asked = { collection, address, ...(countRevisits && { countRevisits }) };
      const first = await call("withdrawn-page-related", asked);
      const related = new Map(first.related.map((one) => [`${one.collection} ${one.address}`, one]));
      let { areOthersCut: isCut = first.isCut, next: after } = first;
      while (after !== undefined) {
        const more = await call("withdrawn-page-related", { collection, address, after });
        for (const one of more.related) related.set(`${one.collection} ${one.address}`, one);
        [isCut, after] = [isCut || (more.areOthersCut ?? more.isCut), more.next];
      }
      const { revisits, areRevisitsCut, isErased } = first;
      const found = { related: [...related.values()], isCut, revisits, areRevisitsCut, isErased };
      const table = tableOf(found.related, { KIND: "kind", COLLECTION: "collection", ADDRESS: "address" });
      const notes = [
        isCut && "the search was cut short, so there may be more",
        isErased && "an erasure covers this address, and copies of erased captures cannot be found",
        countRevisits && `revisits that would lose their content: ${areRevisitsCut ? "at least " : ""}${revisits ?? 0}`,
      ].flatMap((note) => (note ? `archive-node: ${note}` : []));
      return show(found, table, notes.length > 0 && notes.join("\n"));
    },
  }),
  "withdrawn record": archiveCommand({
    description: "Prints the record of a takedown. `ID` is that of a withdrawn page, or the hash of a withdrawn file.",
    operands: ["COLLECTION", "ID"],
    run: async ({ collection, id }, { call, show }) => {
      const record = await call("takedown-record", { collection, id });
      const { recordText } = await import("../../features/curate/takedowns/records/record-items.ts");
      return show(record, recordText(record));
    },
  }),
  "withdrawn restore": archiveCommand({
    hasPreview: true,
    description: "Shows a withdrawn page again.",
    operands: ["COLLECTION", "ID"],
    run: changing("withdrawn-page-restore", ({ id }) => `withdrawal ${id} lifted`),
  }),
  "request list": archiveCommand({
    description: "Lists the withdrawal requests that peers have sent.",
    run: listing("withdrawal-request-list", {
      PEER: ({ request }) => request.from,
      ID: ({ request }) => request.id,
      STATE: "state",
      "FILE OR PAGE": ({ request }) => request.file ?? request.address ?? "",
      REASON: ({ request }) => request.reason,
    }),
  }),
  "request accept": deciding("accept", "Withdraws what a peer has asked for, from all collections except mirrors."),
  "request reject": deciding("reject", "Rejects the withdrawal request of a peer."),
};

function deciding(decision: "accept" | "reject", description: string): Command {
  return archiveCommand({
    hasPreview: true,
    removesCopies: decision === "accept",
    description: `${description} The decision cannot be changed.`,
    operands: ["PEER", "ID"],
    options: { "--note TEXT": "A comment for the peer." },
    run: async ({ peer, id, note }, { call, say }) => {
      const result = await call("withdrawal-request-decide", { peer, id, decision, ...given({ note }) });
      for (const warning of otherFileWarnings(result)) warn(warning);
      if (result.omittedFromNote !== undefined)
        warn(
          `archive-node: the end of the comment did not fit after the warning for the peer: ${result.omittedFromNote}`,
        );
      return say(`request ${id} ${decision}ed`);
    },
  });
}
