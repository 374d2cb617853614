import type { en } from "./texts.en.ts";

export const de: typeof en = {
  card: { title: "Vermittlung", text: "Partner verbinden, die einander nicht erreichen" },
  introduction:
    "Zwei Archive ohne eingehenden Port können über dieses Archiv beieinander suchen und kopieren, wenn es beiden vertraut. Ihre Verbindung ist durchgehend verschlüsselt: Dieses Archiv sieht nur, wer wen aufruft und wie viel gesendet wird.",
  isOn: (bandwidth) => `Dieses Archiv vermittelt mit bis zu ${bandwidth} pro Sekunde.`,
  isOff: "Dieses Archiv vermittelt nicht.",
  enabled: "Zwischen vertrauten Partnern vermitteln",
  bandwidth: "Bandbreite pro Sekunde",
  bandwidthHint: "Für alle vermittelten Verbindungen zusammen, etwa 500Ki oder 10Mi.",
  badBandwidth: "Nicht gespeichert. Geben Sie eine Bandbreite von mindestens 64Ki ein, etwa 10Mi.",
  otherOwner: "Nicht gespeichert. Diese Einstellung wird an anderer Stelle verwaltet.",
  save: "Speichern",
  peers: "Partner, die über dieses Archiv erreichbar sind",
  noPeers: "Noch ist kein Partner für die Vermittlung verbunden.",
  columns: ["Partner", "Offene Verbindungen", "Gesendet seit dem Start"],
};
