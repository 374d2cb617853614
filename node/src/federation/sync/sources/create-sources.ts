/** Connects the parts by which copies follow their sources: those of a holder, and those of a source. */
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { PeerCaller } from "../../../archive/caller.ts";
import { allowedBy, type CopySource } from "../../../archive/copies/copy-sources.ts";
import type { WithheldRequest, WithheldResponse } from "../../../protocol/copy-sources.ts";
import { onFileChange } from "../../mirrors/loop/collection-events.ts";
import { CopyChooser, type CopyChooserParts } from "./choose-copies.ts";
import { PolicyHolders, type PolicyHoldersParts } from "./policy-holders.ts";
import { SourceConsents } from "./source-consents.ts";
import { SourceFollower, type SourceFollowerParts } from "./source-follower.ts";
import { type StatementParts, Statements } from "./statements.ts";
import { WithheldFiles, type WithheldFilesParts } from "./withheld-files.ts";

/** What the trust in force says. */
export interface SourceTrust
  extends Pick<CopyChooserParts, "ownIds" | "blocked">,
    Pick<StatementParts, "partners">,
    Pick<SourceFollowerParts, "isKnown"> {
  readonly onChange: (listener: () => void) => void;
}

export type SourceArchive = StatementParts["archive"] &
  SourceFollowerParts["archive"] &
  Pick<ArchiveServices, "holdings">;

export interface SourcesParts
  extends Pick<CopyChooserParts, "lists" | "federation" | "accessOf">,
    Pick<StatementParts, "signer" | "nowMs">,
    Pick<SourceFollowerParts, "calls" | "monotonicMs">,
    Pick<WithheldFilesParts, "withdraw"> {
  readonly archive: SourceArchive;
  readonly trust: SourceTrust;
  readonly logger: SourceFollowerParts["logger"] & PolicyHoldersParts["logger"];
}

export interface Sources {
  readonly chooser: CopyChooser;
  readonly follower: SourceFollower;
  readonly consents: SourceConsents;
  readonly holders: PolicyHolders;
  readonly statements: Statements;
  /** Answers a holder, and notes its report. */
  readonly withheld: (caller: PeerCaller, request: WithheldRequest, signal: AbortSignal) => Promise<WithheldResponse>;
  /** The node ids of the trusted peers that a source does not allow to have its restricted copies. */
  readonly unnamedBy: (source: CopySource) => readonly string[];
  readonly run: (lifetime: AbortSignal) => Promise<unknown>;
}

export function createSources(given: SourcesParts): Sources {
  const { archive, trust } = given;
  const { edits, policyCopies } = archive;
  const files = new WithheldFiles(given);
  const parts = { ...given, ...trust, files };
  const statements = new Statements(parts);
  const follower = new SourceFollower(parts);
  const holders = new PolicyHolders({ ...parts, edits, statements, stored: policyCopies.holders });
  return {
    ...{ follower, holders, statements },
    chooser: new CopyChooser({ ...parts, sources: policyCopies.sources, presentId: edits.presentId }),
    consents: new SourceConsents({ archive, follower, files }),
    withheld: async (caller, request, signal) => {
      const { collection, source, report } = request;
      const stamp = await statements.stampOf(collection, signal);
      const stated = await statements.withheld(caller, request, signal);
      if (stated.version === "") return stated;
      holders.asked(caller, collection, stamp);
      if (source === undefined) await holders.note(caller, collection, report);
      return stated;
    },
    unnamedBy: (source) => [...new Set(trust.partners()).difference(allowedBy(source, edits.presentId))],
    run: (lifetime) => {
      holders.load();
      followChanges(archive, trust, follower, holders);
      return Promise.all([follower.queue, follower.counts, holders.queue].map((queue) => queue.runUntil(lifetime)));
    },
  };
}

function followChanges(archive: SourceArchive, trust: SourceTrust, follower: SourceFollower, holders: PolicyHolders) {
  const levels = () =>
    new Map(
      archive.collectionList
        .allAsWritten()
        .map(({ name, access, networks }) => [name, JSON.stringify([access, networks])]),
    );
  let before = levels();
  archive.settings.onChange("collections", () => {
    const earlier = before;
    before = levels();
    for (const [name, level] of before) if (earlier.get(name) !== level) follower.rulesChanged(name);
    holders.changed();
  });
  trust.onChange(() => holders.changed());
  onFileChange(archive.holdings, () => {
    follower.journalChanged();
    holders.changed();
  });
}
