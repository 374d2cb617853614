import { html } from "../../ui/html.ts";
import type { en } from "./texts.en.ts";

export const de: typeof en = {
  title: (collection) => `Statistik von ${collection}`,
  heading: (collection) => html`Statistik von ${collection}`,
  years: {
    title: "Aufgenommene Seiten je Jahr",
    label: "Jahr",
  },
  types: {
    title: "Seiten nach Medientyp",
    label: "Medientyp",
  },
  hosts: {
    title: "Seiten nach Host",
    label: "Host",
  },
  growth: {
    title: "Eingegangene Daten nach Monat",
    label: "Monat",
  },
  pages: "Seiten",
  size: "Größe",
  bar: "Balkendiagramm",
  empty: "Noch keine Daten.",
};
