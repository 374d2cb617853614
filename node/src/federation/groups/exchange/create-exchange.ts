/** Connects the parts that store, serve and follow the lists of groups and the statuses of their members. */
import type { EditService } from "../../../archive/edits/edits.ts";
import type { PresentId, PresentNodeId } from "../../../contract/identity/present-id.ts";
import { dataFiles } from "../../../platform/config/data-files.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { GROUP_EXCHANGE } from "../../../protocol/group-messages.ts";
import type { Documents } from "../../documents/create-documents.ts";
import type { PeerLinks } from "../../peers/peer-links.ts";
import type {
  FetchList,
  FetchMemberships,
  FetchStatus,
  GroupLists,
  MemberStatuses,
  ReceiveList,
} from "../interfaces.ts";
import { groupCalls, receivedIn } from "./group-calls.ts";
import { GroupServer } from "./group-server.ts";
import { HeardStatuses } from "./heard-statuses.ts";
import { listStore } from "./list-store.ts";
import { MemberFollowers } from "./member-followers.ts";
import { OwnStatuses, type StatusSource } from "./own-statuses.ts";

export interface ExchangeParts {
  readonly config: { readonly dataDir: string };
  readonly services: { readonly edits: Pick<EditService, "write" | "cached"> };
  readonly peers: { readonly links: Pick<PeerLinks, "json" | "withoutSession"> };
  readonly documents: Pick<Documents, "watches" | "serve">;
  readonly nodeId: () => PresentNodeId;
  readonly presentId: PresentId;
  readonly logger: Pick<Logger, "warn">;
}

export interface Exchange {
  readonly lists: GroupLists;
  readonly fetchList: FetchList;
  readonly fetchMemberships: FetchMemberships;
  readonly fetchStatus: FetchStatus;
  readonly statuses: MemberStatuses;
  readonly server: GroupServer;
  /** Call it when this archive's status may have changed, as often as you like. It hears of the memberships by itself. */
  readonly statusChanged: () => void;
  /**
   * Adds the parts that depend on the lists and statuses.
   *
   * @returns `stored` loads the last statuses, and starts after the memberships and before those who read `statuses`.
   * `work` serves and follows, and starts after everything that `statusFor` reads.
   */
  readonly connect: (parts: StatusSource & { readonly receive: ReceiveList }) => Record<"stored" | "work", Component>;
}

export function createExchange(parts: ExchangeParts): Exchange {
  const { config, services, peers, documents, nodeId, presentId, logger } = parts;
  const warn = (message: string) => (error: unknown) => logger.warn({ err: error }, message);
  const lists = listStore(services.edits);
  const calls = groupCalls(peers.links);
  const heard = new HeardStatuses({
    file: dataFiles(config.dataDir).groupStatuses,
    presentId,
    failed: warn("cannot read or save the statuses of the members of groups"),
  });
  const announce = (): void => server.tags.changed();
  const own = new OwnStatuses({ nodeId, announce, failed: warn("cannot compose the status for a group") });
  const server: GroupServer = new GroupServer({ lists, own, heard, nodeId, presentId });
  lists.onChange(announce);
  documents.serve(server.tags);

  const connect: Exchange["connect"] = ({ memberships, statusFor, receive }) => {
    const followers = new MemberFollowers({ calls, lists, heard, receive, watches: documents.watches });
    return {
      stored: running("statuses of members", async (started) => {
        await heard.load();
        const update = () => heard.setGroups(memberships.all());
        started.defer(() => heard.stop());
        started.defer(memberships.onChange(update));
        update();
      }),
      work: running("exchange with members", async (started) => {
        const stopped = new AbortController();
        const serving = own.run({ memberships, statusFor }, stopped.signal);
        const update = (): void => {
          followers.setGroups(memberships.all());
          own.changed();
        };
        started.defer(async () => {
          stopped.abort();
          await Promise.all([serving, followers.stop()]);
        });
        for (const source of [memberships, lists]) started.defer(source.onChange(update));
        update();
      }),
    };
  };
  const fetchList: FetchList = async (peer, group, signal) => receivedIn(await calls.list(peer, group, signal));
  const fetchStatus: FetchStatus = async (member, id, signal) =>
    (await calls.status(member, id, GROUP_EXCHANGE.statusBytes, signal).catch(() => undefined))?.status;
  const fetchMemberships: FetchMemberships = async (peer, signal) => (await calls.memberships(peer, signal))?.ids ?? [];
  return {
    lists,
    fetchList,
    fetchMemberships,
    fetchStatus,
    statuses: heard,
    server,
    statusChanged: own.changed,
    connect,
  };
}

function running(name: string, start: (started: AsyncDisposableStack) => Promise<void>): Component {
  const started = new AsyncDisposableStack();
  return { name, start: () => start(started), stop: () => started.disposeAsync() };
}
