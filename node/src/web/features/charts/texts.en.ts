import { type Html, html } from "../../ui/html.ts";

export const en = {
  title: (collection: string) => `Statistics of ${collection}`,
  heading: (collection: Html) => html`Statistics of ${collection}`,
  years: {
    title: "Pages captured in each year",
    label: "Year",
  },
  types: {
    title: "Pages by media type",
    label: "Media type",
  },
  hosts: {
    title: "Pages by host",
    label: "Host",
  },
  growth: {
    title: "Data received by month",
    label: "Month",
  },
  pages: "Pages",
  size: "Size",
  bar: "Bar chart",
  empty: "No data yet.",
};
