import type { en } from "./texts.en.ts";

export const de: typeof en = {
  card: { title: "Andere Archive", text: "pywb, die Wayback Machine und andere Archive über Memento oder CDX nutzen" },
  introduction:
    "Ihre Aufnahmen erscheinen in Kalendern und in der Wiedergabe, und Mitwirkende können sie kopieren. Sie gelten nie als vertrauenswürdig und zählen nie als Kopien.",
  privacy: "Die Adressen, die Lesende nachschlagen, werden an jedes hier eingeschaltete Archiv gesendet.",
  added: "Hinzugefügte Archive",
  none: "Es wurde kein Archiv hinzugefügt.",
  public: "Bekannte öffentliche Archive",
  publicHint: "Lesen Sie die Nutzungsbedingungen eines Archivs, bevor Sie es einschalten.",
  allOn: "Alle wurden hinzugefügt.",
  forbidden: "Das Plattformteam erlaubt nicht, hier Archive hinzuzufügen.",
  add: "Archiv hinzufügen",
  submit: "Archiv hinzufügen",
  fields: {
    protocol: "Protokoll",
    url: "Adresse",
    name: "Name",
    replayUrl: "Wiedergabeadresse",
    requestsPerMinute: "Anfragen pro Minute",
  },
  hints: {
    protocol: "Wählen Sie CDX, wenn das Archiv beides bietet: Nur CDX kann die Seiten einer Website auflisten.",
    url: "Memento: der Teil vor timemap/link/, etwa https://archive.example.org/web/. CDX: der Server, etwa https://archive.example.org/web/cdx. Erneutes Hinzufügen einer Adresse ändert ihren Eintrag.",
    name: "Optional. Lesende sehen ihn bei jeder Aufnahme.",
    replayUrl: "Optional. Der Teil vor dem Zeitstempel in der Adresse einer Aufnahme. OutbackCDX braucht ihn.",
    requestsPerMinute: "Optional. Die Grenze für Anfragen an seinen Index.",
  },
  states: {
    unknown: "Noch nicht gefragt",
    reachable: "Antwortet",
    paused: "Hat um eine Pause gebeten",
    failing: "Antwortet nicht richtig",
    suspended: "Ausgesetzt",
  },
  actions: { add: "Einschalten", check: "Testen", suspend: "Aussetzen", resume: "Fortsetzen", remove: "Entfernen" },
};
