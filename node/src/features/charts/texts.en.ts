export const en = {
  title: (collection: string) => `Statistics of ${collection}`,
  counted: "These charts count the addresses that a search can find: pages, and also documents and images.",
  years: {
    title: "Addresses captured in each year",
    label: "Year",
  },
  types: {
    title: "Addresses by media type",
    label: "Media type",
  },
  hosts: {
    title: "Addresses by host",
    label: "Host",
  },
  growth: {
    title: "Data received by month",
    label: "Month",
  },
  addresses: "Addresses",
  size: "Size",
  bar: "Bar chart",
  empty: "No data yet.",
};
