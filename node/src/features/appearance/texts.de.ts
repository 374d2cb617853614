import { html } from "../../web/ui/html.ts";
import type { en } from "./texts.en.ts";

export const de: typeof en = {
  card: { title: "Erscheinungsbild", text: "Name, Logo, Farbe, rechtliche Hinweise und Suchmaschinen" },
  sections: {
    texts: { title: "Name und Einführung", text: "So stellt sich das Archiv vor." },
    design: { title: "Logo und Farbe", text: "Sie erscheinen auf jeder Seite und im Tab des Browsers." },
    links: { title: "Links", text: "Ausgefüllte Links stehen in der Fußzeile jeder Seite." },
    searchEngines: {
      title: "Suchmaschinen",
      text: "Dies ist eine Bitte, der seriöse Suchmaschinen folgen. Um den Zugang zu beschränken, machen Sie eine Sammlung privat.",
    },
    thumbnails: {
      title: "Vorschaubilder",
      text: "Websites werden mit einem Screenshot aus ihrem Crawl gezeigt. Fehlt er, kann das Archiv im Hintergrund ein Bild der archivierten Seite erzeugen.",
    },
    caching: {
      title: "Caching",
      text: "Browser und Proxys dürfen öffentliche archivierte Seiten eine Zeit lang wiederverwenden. Zurückgezogene Seiten verschwinden dort erst danach.",
    },
    limits: {
      title: "Anfragelimit",
      text: "Es gilt für Suchen, Vergleiche und Listen ohne Anmeldung. Archivierte Seiten zählen nicht.",
    },
  },
  labels: {
    name: "Name",
    germanName: "Name auf Deutsch",
    introduction: "Einführung",
    germanIntroduction: "Einführung auf Deutsch",
    logo: "Logo",
    accentColor: "Akzentfarbe",
    searchEngines: "Suchmaschinen dürfen indexieren",
    renderThumbnails: "Vorschaubilder erzeugen",
    cacheLifetime: "Speicherdauer im Cache",
    rateLimit: "Anfragen pro Minute von einer IP-Adresse",
  },
  hints: {
    name: "Steht in der Kopfzeile, über archivierten Seiten und in Zitaten.",
    introduction: "Reiner Text für die Startseite. Eine Leerzeile beginnt einen Absatz.",
    german: "Nur wenn deutsche Seiten einen anderen Text zeigen sollen.",
    logo: "PNG, JPEG oder WebP, höchstens 120 kB. Ein quadratisches Logo ist auch das Symbol der Website.",
    accentColor:
      "Jede Farbe ist möglich. Links und Schaltflächen erhalten Töne davon, die hell wie dunkel lesbar sind.",
    contact: "Eine Seite oder eine E-Mail-Adresse wie mailto:archiv@example.org.",
    searchEngines: (path) => html`Zur aktuellen <a href="${path}">robots.txt</a>.`,
    renderThumbnails: "Dafür ist Chromium auf dem Server oder in Browser-Pods nötig.",
    cacheLifetime: "Zum Beispiel 30s, 5m oder 1h. 0s schaltet das Caching aus.",
    rateLimit: "Eine Schulklasse oder ein Lesesaal teilt sich oft eine Adresse.",
  },
  modes: {
    None: { title: "Nichts", text: "Für ein Archiv, das noch nicht eröffnet ist." },
    Descriptions: { title: "Beschreibungen", text: "Die Startseite und die Seiten über Sammlungen und Websites." },
    All: {
      title: "Auch archivierte Seiten",
      text: "Alte Kopien können dann in den Ergebnissen neben den Originalen stehen.",
    },
    Automatic: { title: "Automatisch", text: "Nur wenn der Browser von den Dateien des Archivs abgeschirmt ist." },
    Always: { title: "Immer", text: "Auch wenn das Archiv als root läuft, wo der Browser keine Sandbox hat." },
    Never: { title: "Nie", text: "Websites ohne Screenshot erhalten einen Platzhalter." },
  },
  currentLogo: "Aktuelles Logo",
  removeLogo: "Logo entfernen",
  save: "Speichern",
  saved: "Gespeichert. Die Änderungen sind jetzt für alle sichtbar.",
  notSaved: "Nicht gespeichert.",
  otherOwner: "Nicht gespeichert. Eine dieser Einstellungen wird inzwischen an anderer Stelle verwaltet.",
  problems: {
    name: "Geben Sie eine Zeile mit höchstens 100 Zeichen ein.",
    germanName: "Geben Sie eine Zeile mit höchstens 100 Zeichen ein.",
    logo: "Wählen Sie ein PNG-, JPEG- oder WebP-Bild mit höchstens 120 kB und 4.096 Pixeln je Seite.",
    cacheLifetime: "Geben Sie bis zu drei Ziffern und s, m oder h ein, zum Beispiel 5m, oder höchstens 39d oder 5w.",
    rateLimit: "Geben Sie eine ganze Zahl von 1 bis 1000000 ein.",
  },
  badLink: "Geben Sie eine Adresse ein, die mit https:// beginnt und kein Passwort enthält.",
  badValue: "Dieser Wert ist ungültig oder zu lang.",
  chooseLogoAgain: "Wählen Sie danach das Logo erneut aus.",
};
