export const en = {
  label: "Staff tasks",
  logIn: "Staff login",
  account: "Account",
  overview: "Overview",
  advanced: "Advanced",
  more: "More",
  sections: {
    crawl: "Crawl",
    import: "Import",
    collections: "Collections",
    partners: "Partners",
    monitoring: "Monitoring",
    settings: "Settings",
  },
};
