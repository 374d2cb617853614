export const en = {
  card: { title: "Relay", text: "Connect peers that cannot reach each other" },
  introduction:
    "Two archives without an incoming port can search and copy from each other through this one, if both are its trusted peers. Their connection is encrypted from end to end: this archive sees only who calls whom, and how much they send.",
  isOn: (bandwidth: string) => `This archive relays, with up to ${bandwidth} per second.`,
  isOff: "This archive does not relay.",
  enabled: "Relay between trusted peers",
  bandwidth: "Bandwidth per second",
  bandwidthHint: "For all relayed connections together, such as 500Ki or 10Mi.",
  badBandwidth: "Not saved. Enter a bandwidth of at least 64Ki, such as 10Mi.",
  otherOwner: "Not saved. This setting is managed elsewhere.",
  save: "Save",
  peers: "Peers that can be called through this archive",
  noPeers: "No peer is connected for relaying yet.",
  columns: ["Peer", "Open connections", "Sent since the start"],
};
