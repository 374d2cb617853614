import { type Html, html } from "../../web/ui/html.ts";

export const en = {
  card: { title: "Partner archives", text: "Connect to other archives, approve and block them" },
  title: "Partner archives",
  allPeers: "All partners",
  invitations: "Invite an archive, or accept an invitation",
  own: {
    heading: "This archive",
    introduction:
      "Send the address and the node ID to the administrators of the other archive. Both sides must trust each other.",
    id: "Node ID",
    address: "Address",
    tunnelAddress: "Web address, for peers that cannot reach the first one",
    loopback: html`Only this machine can reach this address. Start the archive with <code>--public-url</code>, or with <code>--listen</code> and <code>--advertise</code>, to change it.`,
    name: "Name of this archive",
    nameHint: "Peers show this name, also to their readers, unless they choose another.",
    saveName: "Save name",
    region: "Region of this archive",
    noRegion: "not set",
    saveRegion: "Save region",
  },
  waiting: "Discovered archives",
  applies: (name: string) => html`<b><bdi>${name}</bdi></b> asks to become a partner of this archive.`,
  approvedElsewhere: "Only those who manage the declared peers can approve it.",
  waitingHint:
    "Confirm the node ID with its administrators before you approve an archive. It can then read collections that are open to peers.",
  configured: "Partners of this archive",
  add: {
    heading: "Add a partner by its address",
    addressHint: "Such as https://archive.example.org:8443",
    idHint: "Optional. Without it, the archive at this address is asked for its node ID, which you then confirm.",
    submit: "Add partner",
    forbidden: "The platform team does not allow peers to be added here. You can block and name peers.",
  },
  confirm: {
    heading: "Confirm the node ID",
    found: (address: Html) => html`The archive at ${address} has this node ID:`,
    compare:
      "Compare it with the ID that its administrators sent you. A trusted peer can read collections that are open to peers.",
    submit: "Trust this archive",
    cancel: "Cancel",
  },
  blockOther: "Block an archive by its node ID",
  fields: {
    name: "Name",
    address: "Address",
    addresses: "Addresses, one per line",
    nodeId: "Node ID",
    region: "Region",
    weight: "Weight",
    roles: "Roles",
    index: "Index: answers searches for other archives",
    suspend: "Suspended: trusted, but not contacted",
  },
  hints: {
    name: "Shown in this archive, also to its readers. If empty, the name that the peer announces is shown.",
    region: "Copies are spread over regions.",
    weight: "Its share of work relative to other peers, 0 to 1000. Default: 100.",
    index:
      "Archives whose pages it has are then usually not asked, so you rely on it for their results. Copying and shared crawls are not affected.",
  },
  roles: {
    index: "index for other archives",
    omitted: { crawl: "no shared crawls", search: "gets no searches", store: "left out of policies for all peers" },
  },
  actions: { approve: "Approve", block: "Block", unblock: "Unblock", remove: "Remove", save: "Save" },
  actionOn: (action: string, name: string) => `${action}: ${name}`,

  saved: "Saved.",
  owners: {
    file: html`It is set in the configuration file, and can be changed only there.`,
    documents: html`It is set in the trust and federation documents, and can be changed only there.`,
    kubernetes: (command: string) =>
      html`It is managed in Kubernetes, and can be changed only there: <code>${command}</code>`,
  },
  ofGroup: "member of a group",
  readOnly: "read-only",
  errors: {
    invalid: (field: string) => `Check the field “${field}”:`,
    unidentified: "No archive could be identified at this address:",
    DOCUMENTS_MANAGED: "This is managed elsewhere, and cannot be changed here.",
    OWN_NODE_ID: "This is the node ID of this archive. Use that of the other one.",
    PEER_UNKNOWN: "This peer is not known here.",
    PEER_AMBIGUOUS: "Several peers match. Use the node ID.",
    ENDPOINT_UNKNOWN: "No address of this peer is known. Add it with its address.",
    PEER_BLOCKED: "This peer is blocked. Unblock it first.",
    POLICY_UNKNOWN: "This policy does not exist.",
    POLICY_EXISTS: "A different policy has this name. Choose another name.",
  },
};
