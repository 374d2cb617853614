import { FORMATS } from "../../web/ui/formats.ts";

const { count } = FORMATS.en;

export const en = {
  title: "Overview",
  heading: "Manage this archive",
  attention: (items: number) => count(items, "item needs attention", "items need attention"),
  newCollection: "New collection",
  firstSteps: "First steps",
  stepsDone: (done: number, all: number) => `${done} of ${all} done`,
  done: "done",
  steps: {
    name: {
      title: "Name your archive",
      text: "Visitors see its name, logo and colour on every page.",
      actions: ["Choose a name"],
    },
    collection: {
      title: "Create a collection",
      text: "It holds the websites on one topic, and decides who may read them.",
      actions: ["New collection"],
    },
    content: {
      title: "Add websites",
      text: "Crawl them now, or upload WARC and WACZ files that you already have.",
      actions: ["Start a crawl", "Upload"],
    },
    partner: {
      title: "Join a group, or invite a partner",
      text: "The archives in a group search together, and keep each other's collections.",
      actions: ["Join or found a group", "Invite"],
    },
    backup: {
      title: "Set up backups",
      text: "Add a bucket under “backup” in the configuration file or the ArchiveNode. This step is done after the first successful backup.",
      actions: ["See the state"],
    },
    key: {
      title: "Keep the identity key safe",
      text: "With it, you can rebuild a lost archive from the copies at your partners.",
      actions: ["Export the key"],
    },
  },
  figures: {
    collections: "Collections",
    captures: "Captures",
    bytes: "Size of collections",
    partners: "Partners",
    keptBytes: "Also kept for partners",
  },
  account: "Account",
  loggedIn: "You are logged in.",
  loggedInAs: (name: string) => `You are logged in as ${name}.`,
  logOut: "Log out",
  logOutEverywhere: "Log out in all browsers",
  endSessionsLabel: "End all sessions of a user (name as in the audit log)",
  endSessions: "End sessions",
};
